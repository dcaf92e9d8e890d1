package io.incumbent.election.eligibility;

import io.incumbent.platform.time.Deadline;

/** A reason why this instance must not take over from the leader. Some reasons also keep it from being elected. */
public sealed interface Ineligibility {

    /** Returns the value for the {@code candidacy} column, from which other instances learn about the reason. */
    default String candidacy() {
        return switch (this) {
            case ShuttingDown _ -> "draining";
            case Adopting _ -> "adopting";
            case Detached _ -> "detached";
            case ProgramMissing _ -> "program_missing";
            case Unhealthy _, FailedHealthCheck _ -> "unhealthy";
            case Backoff _ -> "backoff";
            // The cordon command itself stores "cordoned", and the heartbeat never replaces that with "ineligible".
            case ByOperator _, SteppingDown _ -> "ineligible";
        };
    }

    /** A reason that also keeps the instance from bidding, even if the group has no leader. */
    sealed interface ForElection extends Ineligibility {

        /** Returns a clause that describes the reason to an operator. */
        default String description() {
            return switch (this) {
                case Adopting(var problem) -> problem;
                case Detached _ -> "no application is attached to incumbent.application.socket";
                case ProgramMissing(var problem) -> "the program cannot be started: " + problem;
                case Unhealthy(var problem) -> problem;
                case Disabled _ -> "incumbent.instance.eligible is false";
                case Cordoned _ -> "an operator has cordoned this instance";
                case Cooldown _ -> "this instance is in a cooldown period after an operator made it step down";
            };
        }
    }

    /** The instance is shutting down. It still bids if it has already accepted a nomination. */
    record ShuttingDown() implements Ineligibility {}

    /** The workload may still have a pod without Incumbent, which would work beside the leader. */
    record Adopting(String problem) implements ForElection {}

    /** The instance accepts application sessions, but none is ready to work. */
    record Detached() implements ForElection {}

    /** The program, its directory or its interpreter is missing or not executable. */
    record ProgramMissing(String problem) implements ForElection {}

    /** The application has failed several health checks in a row, or has not passed one yet. */
    record Unhealthy(String problem) implements ForElection {}

    /** The application has failed its latest health check, but not enough of them to count as unhealthy. */
    record FailedHealthCheck() implements Ineligibility {}

    /** The application is healthy again, but recently made this instance step down. See {@link FailureBackoff}. */
    record Backoff() implements Ineligibility {}

    /** A reason that an operator has caused, with a setting or with a command. */
    sealed interface ByOperator extends ForElection {}

    record Disabled() implements ByOperator {}

    record Cordoned() implements ByOperator {}

    record Cooldown(Deadline until) implements ByOperator {}

    /** The instance is the leader and is about to step down. */
    record SteppingDown() implements Ineligibility {}
}
