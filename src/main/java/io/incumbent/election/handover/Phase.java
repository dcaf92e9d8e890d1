package io.incumbent.election.handover;

import io.incumbent.election.Term;
import io.incumbent.election.store.Notification.HandoverMessage;
import io.incumbent.platform.time.Deadline;
import java.util.Optional;

/** The phases of a handover, in order. Each phase waits for one thing and carries the deadline for that wait. */
sealed interface Phase {

    /** Describes what this phase waits for, for use in log messages. */
    String waitingFor();

    /** Returns when the next {@link HandoverEvent.Tick} is due, or empty if none is needed. */
    Optional<Deadline> wakeAt();

    /** A phase in which the instance is leaving the election or has left it. No further handover can start. */
    sealed interface Terminal extends Phase {}

    /** A phase that ends at a deadline if the event that it waits for does not arrive. */
    sealed interface Timed extends Phase {

        Deadline until();

        @Override
        default Optional<Deadline> wakeAt() {
            return Optional.of(until());
        }
    }

    /** No handover is in progress. */
    record Idle() implements Phase {
        @Override
        public String waitingFor() {
            return "a request to step down";
        }

        @Override
        public Optional<Deadline> wakeAt() {
            return Optional.empty();
        }
    }

    /**
     * The instance is shutting down, but has accepted a nomination or has a bid in progress. It may be about to become
     * the leader, possibly as the successor that the previous leader is relying on.
     *
     * @param bidDeadline when to stop waiting for a bid. A nomination is awaited until it expires.
     */
    record AwaitingElection(Deadline bidDeadline, Deadline until) implements Timed {
        @Override
        public String waitingFor() {
            return "the outcome of a pending nomination or bid";
        }
    }

    /** The leader keeps working for the step-down delay before it looks for a standby. */
    record Delaying(Deadline until) implements Timed {
        @Override
        public String waitingFor() {
            return "the end of the step-down delay";
        }
    }

    /** The leader has queried PostgreSQL for standbys. The send time identifies the query. */
    record Querying(Search search, long sentAt, Deadline until) implements Timed {
        @Override
        public String waitingFor() {
            return "PostgreSQL to list the standbys";
        }
    }

    /**
     * The last query found no suitable standby or failed, and the leader is backing off before the next one.
     *
     * @param fallback a standby that is available, although one with a better rank may still confirm
     */
    record AwaitingStandby(Search search, Optional<Search.Successor> fallback, boolean queryFailed, Deadline until)
            implements Timed {
        @Override
        public String waitingFor() {
            return queryFailed ? "PostgreSQL to list the standbys" : "a standby to confirm that it is available";
        }
    }

    /**
     * The work is being drained. The work enforces its own time limit. The handover never cuts this phase short,
     * because the successor could then start its work while this instance's work is still running.
     *
     * @param wakeAt when to report that the drain is taking long, or empty if that has been reported
     */
    record Draining(Search search, Optional<Search.Successor> successor, Optional<Deadline> wakeAt) implements Phase {
        @Override
        public String waitingFor() {
            return "the work in progress to finish";
        }
    }

    /**
     * A failback is pending, because the session has not stopped within the stop timeout. Any other request overrides
     * the failback, because those requests are how stuck work is removed.
     */
    record AwaitingStop(Search search, Optional<Search.Successor> successor) implements Phase {
        @Override
        public String waitingFor() {
            return "the application to stop its work";
        }

        @Override
        public Optional<Deadline> wakeAt() {
            return Optional.empty();
        }
    }

    /**
     * The leader has sent a request to the successor: to prepare before the drain, or to take over after it. The leader
     * sends the request again at {@code until}, up to {@code giveUpAt}.
     */
    record AwaitingReply(Search search, HandoverMessage request, long sentAt, Deadline giveUpAt, Deadline until)
            implements Timed {

        boolean isDrained() {
            return request.kind() == HandoverMessage.Kind.NOMINATED;
        }

        @Override
        public String waitingFor() {
            return request.successor() + (isDrained() ? " to accept its nomination" : " to prepare for the handover");
        }
    }

    /** The successor has accepted. The handover proceeds even if no load balancer probes the successor in time. */
    record AwaitingRouting(HandoverMessage nomination, Deadline until) implements Timed {

        @Override
        public String waitingFor() {
            return "a readiness probe to reach " + nomination.successor();
        }
    }

    /** The election has been asked to end the term. */
    record SteppingDown(Term term, Deadline until) implements Timed {
        @Override
        public String waitingFor() {
            return "the election loop to end term " + term;
        }
    }

    /** The election has been asked to stop. */
    record Leaving(Deadline until) implements Timed, Terminal {
        @Override
        public String waitingFor() {
            return "the election loop to release the term and the lease";
        }
    }

    /** A final heartbeat records the shutdown, which would otherwise be recorded only if a term was released. */
    record WritingHeartbeat(Deadline until) implements Timed, Terminal {
        @Override
        public String waitingFor() {
            return "PostgreSQL to store the final heartbeat";
        }
    }

    /** The instance has left the election permanently. */
    record Left() implements Terminal {
        @Override
        public String waitingFor() {
            return "the process to exit";
        }

        @Override
        public Optional<Deadline> wakeAt() {
            return Optional.empty();
        }
    }
}
