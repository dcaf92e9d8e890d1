package io.incumbent.election.simulation;

/** Thrown when a run violates an invariant. It is an error, so that the code under test does not catch it. */
final class InvariantViolation extends Error {

    private static final long serialVersionUID = 1;

    /** The invariants that the simulation checks. */
    enum Invariant {
        P1_AT_MOST_ONE_LEADER,
        P2_FENCE,
        P3_TERMS_INCREASE,
        P6_LEADER_AVAILABLE,
        P6_NO_BUSY_LOOP,
        P7_SUCCESSOR_ACCEPTED,
        P7_NOTHING_LEFT_BEHIND,
        P9_ONE_ACTIVE_SESSION,
        P9_ONE_SESSION_PER_TERM,
        P10_WORK_FAILS_OVER,
        P10_FAILBACK_BACKS_OFF,
        P10_START_RATE,
        P10_STATUS_SHOWS_FAILURES,
        P11_WORK_CONTINUES,
        P11_RIDE_THROUGH_ENDS,
        REQUESTED_STOP_IS_NO_FAILURE,
        FAILURE_PREVENTS_NO_ELECTION,
        PLANNED_CHANGE_CAUSES_NO_OVERLAP,
        WAIT_ENDS_ONLY_AS_SPECIFIED,
        STUCK_WORK_IS_REPLACED,
        SESSION_AVAILABLE,
        HANDOVER_TIME_LIMIT,
        PREFERRED_INSTANCE_LEADS,
        PREVIOUS_LEADER_RESUMES,
        INELIGIBLE_IS_NOT_ELECTED,
        VERIFIED_BEFORE_TRUSTED,
        STEPS_DOWN_ON_HOLDER_MISMATCH,
        NO_FAILOVER_WHILE_PAUSED,
        PAUSE_KEEPS_NO_LEADER_OUT,
        COMMAND_ENDS_ONLY_ITS_TERM,
        DRAINED_BEFORE_STEP_DOWN,
        WORK_RESUMED,
        FAILED_QUERY_IS_RETRIED,
        RELEASE_NAMES_OWN_BID,
        RELEASE_ALWAYS_HAPPENS,
        STATUS_NAMES_LEADER,
        STATUS_DETECTS_CRASH,
        STATUS_RECOVERS,
        STATUS_PREDICTS_RIDE_THROUGH,
        /** A directed scenario reaches each state that it waits for. */
        SCRIPT_COMPLETES;

        /** Returns whether only the runs of {@link WorkScripts} check this invariant. */
        boolean concernsWork() {
            return switch (this) {
                case P10_WORK_FAILS_OVER,
                        P10_FAILBACK_BACKS_OFF,
                        P10_START_RATE,
                        P10_STATUS_SHOWS_FAILURES,
                        REQUESTED_STOP_IS_NO_FAILURE,
                        FAILURE_PREVENTS_NO_ELECTION,
                        PLANNED_CHANGE_CAUSES_NO_OVERLAP,
                        WAIT_ENDS_ONLY_AS_SPECIFIED,
                        STUCK_WORK_IS_REPLACED -> true;
                default -> false;
            };
        }
    }

    private final transient Invariant invariant;

    InvariantViolation(Invariant invariant, String detail) {
        super(invariant + ": " + detail);
        this.invariant = invariant;
    }

    Invariant invariant() {
        return invariant;
    }
}
