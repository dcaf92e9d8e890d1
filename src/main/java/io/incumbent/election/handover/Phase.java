package io.incumbent.election.handover;

import io.incumbent.election.Term;
import io.incumbent.election.store.Notification.HandoverMessage;
import io.incumbent.platform.time.Deadline;
import java.util.Optional;

/** The phases of a handover, in order. Each phase waits for one thing and carries the deadline for that wait. */
sealed interface Phase {

    /** Describes what this phase waits for, for use in log messages. */
    default String waitingFor() {
        return switch (this) {
            case Idle _ -> "a request to step down";
            case AwaitingElection _ -> "the outcome of a pending nomination or bid";
            case Delaying _ -> "the end of the step-down delay";
            case Querying _ -> "PostgreSQL to list the standbys";
            case AwaitingStandby it when it.queryFailed() -> "PostgreSQL to list the standbys";
            case AwaitingStandby _ -> "a standby to confirm that it is available";
            case Draining _ -> "the work in progress to finish";
            case AwaitingStop _ -> "the application to stop its work";
            case AwaitingReply it when it.isNomination() -> it.request().successor() + " to accept its nomination";
            case AwaitingReply it -> it.request().successor() + " to prepare for the handover";
            case AwaitingRouting it ->
                "a readiness probe to reach " + it.nomination().successor();
            case SteppingDown it -> "the election loop to end term " + it.term();
            case Leaving _ -> "the election loop to release the term and the lease";
            case WritingHeartbeat _ -> "PostgreSQL to store the final heartbeat";
            case Left _ -> "the process to exit";
        };
    }

    /** Returns when the next {@link HandoverEvent.Tick} is due, or empty if none is needed. */
    default Optional<Deadline> wakeAt() {
        return Optional.empty();
    }

    /** A phase in which the instance is leaving the election or has left it. No further handover can start. */
    sealed interface Terminal extends Phase {}

    /** A phase that acts at a deadline if the event that it waits for has not arrived by then. */
    sealed interface Timed extends Phase {

        Deadline until();

        @Override
        default Optional<Deadline> wakeAt() {
            return Optional.of(until());
        }
    }

    /** No handover is in progress. */
    record Idle() implements Phase {}

    /**
     * The instance is shutting down, but has accepted a nomination or has a bid in progress. It may be about to become
     * the leader, possibly as the successor that the previous leader is relying on.
     *
     * @param bidDeadline the limit for waiting for a bid, which is fixed when the phase begins
     * @param until the limit that applies now: the expiry of an accepted nomination, or otherwise {@code bidDeadline}
     */
    record AwaitingElection(Deadline bidDeadline, Deadline until) implements Timed {}

    /** The leader keeps working for the step-down delay before it looks for a standby. */
    record Delaying(Deadline until) implements Timed {}

    /** The leader has queried PostgreSQL for standbys. The send time identifies the query. */
    record Querying(Search search, long sentAt, Deadline until) implements Timed {}

    /**
     * The last query found no suitable standby or failed, and the leader is backing off before the next one.
     *
     * @param fallback a standby that is available, although one with a better rank may still confirm
     */
    record AwaitingStandby(Search search, Optional<String> fallback, boolean queryFailed, Deadline until)
            implements Timed {}

    /**
     * The work is being drained. The work enforces its own time limit. The handover never cuts this phase short,
     * because the successor could then start its work while this instance's work is still running.
     *
     * @param wakeAt when to report that the drain is taking long, or empty if that has been reported
     */
    record Draining(Search search, Optional<String> successor, Optional<Deadline> wakeAt) implements Phase {}

    /**
     * The drain is overdue, because the application has not stopped its work within the stop timeout. The leader keeps
     * its term, and drains again once the work has stopped. A forced command or a failed health check ends the wait.
     */
    record AwaitingStop(Search search, Optional<String> successor) implements Phase {}

    /**
     * The leader has sent a request to the successor: to prepare before the drain, or to take over after it. The leader
     * sends the request again at {@code until}, up to {@code giveUpAt}.
     */
    record AwaitingReply(Search search, HandoverMessage request, long sentAt, Deadline giveUpAt, Deadline until)
            implements Timed {

        /** The nomination is sent only after the work has been drained. */
        boolean isNomination() {
            return request.kind() == HandoverMessage.Kind.NOMINATED;
        }
    }

    /** The successor has accepted. The handover proceeds even if no load balancer probes the successor in time. */
    record AwaitingRouting(HandoverMessage nomination, Deadline until) implements Timed {}

    /** The election has been asked to end the term. */
    record SteppingDown(Term term, Deadline until) implements Timed {}

    /** The election has been asked to stop. */
    record Leaving(Deadline until) implements Timed, Terminal {}

    /** A final heartbeat records the shutdown, which would otherwise be recorded only if a term was released. */
    record WritingHeartbeat(Deadline until) implements Timed, Terminal {}

    /** The instance has left the election permanently. */
    record Left() implements Terminal {}
}
