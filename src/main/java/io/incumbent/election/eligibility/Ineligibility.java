package io.incumbent.election.eligibility;

import io.incumbent.platform.time.Deadline;

/** A reason why this instance must not take over from the leader. Some reasons also keep it from being elected. */
public sealed interface Ineligibility {

    /** Returns the value for the {@code candidacy} column, from which other instances learn about the reason. */
    String candidacy();

    /** A reason that also keeps the instance from bidding, even if the group has no leader. */
    sealed interface ForElection extends Ineligibility {

        /** Returns a clause that describes the reason to an operator. */
        String description();
    }

    /** The instance is shutting down. It still bids if it has already accepted a nomination. */
    record ShuttingDown() implements Ineligibility {

        @Override
        public String candidacy() {
            return "draining";
        }
    }

    /** The instance accepts application sessions, but none is ready to work. */
    record Detached() implements ForElection {
        @Override
        public String candidacy() {
            return "detached";
        }

        @Override
        public String description() {
            return "no application is attached to incumbent.application.socket";
        }
    }

    /** The application has failed several health checks in a row, or has not passed one yet. */
    record Unhealthy(String description) implements ForElection {

        @Override
        public String candidacy() {
            return "unhealthy";
        }
    }

    /** The application has failed its latest health check, but not enough of them to count as unhealthy. */
    record FailedHealthCheck() implements Ineligibility {

        @Override
        public String candidacy() {
            return "unhealthy";
        }
    }

    /** The application is healthy again, but recently made this instance step down. See {@link FailureBackoff}. */
    record Backoff() implements Ineligibility {

        @Override
        public String candidacy() {
            return "backoff";
        }
    }

    /** A reason that an operator has caused, with a setting or with a command. */
    sealed interface ByOperator extends ForElection {

        /** The store keeps the value {@code cordoned} that the operator's command has written. */
        @Override
        default String candidacy() {
            return "ineligible";
        }
    }

    record Disabled() implements ByOperator {

        @Override
        public String description() {
            return "incumbent.instance.eligible is false";
        }
    }

    record Cordoned() implements ByOperator {

        @Override
        public String description() {
            return "an operator has cordoned this instance";
        }
    }

    record Cooldown(Deadline until) implements ByOperator {

        @Override
        public String description() {
            return "this instance is in a cooldown period after an operator made it step down";
        }
    }

    /** The instance is the leader and is about to step down. */
    record SteppingDown() implements Ineligibility {

        @Override
        public String candidacy() {
            return "ineligible";
        }
    }
}
