package io.incumbent.election.session;

import io.incumbent.election.StopLimit;

/** An input to the {@link SessionMachine}. Sessions are identified by the number of their connection. */
sealed interface SessionEvent {

    /** A deadline is due, or leadership has changed. */
    record Tick() implements SessionEvent {}

    record Received(long session, Request request) implements SessionEvent {}

    /** The client has closed the connection, or its process has died. Its work has therefore ended. */
    record ClosedByClient(long session) implements SessionEvent {}

    /** The instance has closed the connection, which says nothing about the client's work. */
    record Dropped(long session) implements SessionEvent {}

    /** A handover has begun, so the work must stop and stay stopped. */
    record DrainRequested(StopLimit limit) implements SessionEvent {}

    /** The handover is over. If it was abandoned, the session may resume under the same term. */
    record Resumed() implements SessionEvent {}
}
