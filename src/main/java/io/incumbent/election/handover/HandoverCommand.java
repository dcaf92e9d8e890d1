package io.incumbent.election.handover;

import io.incumbent.election.StopLimit;
import io.incumbent.election.Term;
import io.incumbent.election.protocol.Event;
import io.incumbent.election.store.Notification;
import io.incumbent.election.store.Notification.HandoverMessage;
import java.time.Duration;
import java.util.Optional;

/** An action that the {@link HandoverMachine} asks {@link HandoverExecutor} to start. */
sealed interface HandoverCommand {

    /** Makes this instance permanently ineligible as a successor. */
    record MarkShuttingDown() implements HandoverCommand {}

    /** Makes this instance ineligible as a successor while it steps down, or eligible again afterward. */
    record MarkSteppingDown(boolean steppingDown) implements HandoverCommand {}

    /** Announces the step-down in PostgreSQL. The response is {@link HandoverEvent.StandbysListed}. */
    record ListStandbys(Term term, long sentAt) implements HandoverCommand {}

    record Publish(Notification notification) implements HandoverCommand {}

    /** Publishes a message again, and stores it in this instance's row in case notifications do not arrive. */
    record Resend(HandoverMessage message) implements HandoverCommand {}

    /** Drains the work. The response is {@link HandoverEvent.DrainFinished} or {@link HandoverEvent.DrainOverdue}. */
    record DrainWork(StopLimit limit) implements HandoverCommand {}

    record ResumeWork() implements HandoverCommand {}

    /** Sends the election the event that ends the term. */
    record StepDown(Event event, Optional<String> successor) implements HandoverCommand {}

    record StopElection() implements HandoverCommand {}

    /** Writes the final heartbeat. The response is {@link HandoverEvent.HeartbeatWritten}. */
    record WriteHeartbeat() implements HandoverCommand {}

    /** Prepares this instance's next claim. The response is {@link HandoverEvent.ClaimPrepared}. */
    record PrepareClaim(HandoverMessage request) implements HandoverCommand {}

    /**
     * Completes a {@link StepDownRequest}.
     *
     * @param wasLeader whether this instance was the verified leader when the request arrived or started
     * @param failure the reason why this instance remains the leader, or empty if it no longer holds the requested term
     */
    record Reply(long id, boolean wasLeader, Optional<String> failure) implements HandoverCommand {}

    /** Logs that a shutdown is waiting for a standby, for at most {@code limit} in total. */
    record LogAwaitingStandby(Duration limit) implements HandoverCommand {}

    record LogLongWait(Phase phase) implements HandoverCommand {}

    record LogTimeout(Phase phase) implements HandoverCommand {}
}
