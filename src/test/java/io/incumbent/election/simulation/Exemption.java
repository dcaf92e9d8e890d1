package io.incumbent.election.simulation;

/**
 * Every condition under which the simulation excuses a run or a check. A run counts only if it needed the exemption,
 * and {@link ElectionSimulationTest} fails if more than the stated share of all runs do.
 *
 * <p>The faults that the guarantees exclude outright are never injected:
 *
 * <ul>
 *   <li>Both stores losing a leader's current renewal, if the loss in Redis or in PostgreSQL leaves no trace, as
 *       with an evicted key or a clock that jumps ahead. {@link PromotionScripts} injects the other cases.
 *   <li>PostgreSQL losing one while it also holds the lease. See {@link SimulationParameters#draw}.
 *   <li>Clock drift beyond the margin, and a frozen clock that loses less than the margin. See {@link FaultSchedule}.
 * </ul>
 *
 * <p>{@link LeaseModes} and {@link DeadStandbyCheck} add the documented delays of missing notifications and of mixed
 * lease stores to the time limits, but skip no check.
 */
enum Exemption {
    /** P11: Redis broke the assumption of ride-through. This alone ends a run. See {@link ConsentAssumption}. */
    ACKNOWLEDGED_LEASE_LOST(0.1),
    /** A zone failed with both primaries, and PostgreSQL hides its timeline. Terms may then repeat. */
    TERM_LOST_WITH_HIDDEN_TIMELINE(0.3),
    /** Production never reuses an ID. Such runs check safety, but not recovery, the status or the successor. */
    REUSED_IDS(5),
    /** A store remembers only the latest release, so a late request or a lost write can restore a released lease. */
    RELEASED_LEASE_RESTORED(0.1),
    /**
     * Until its next renewal, the status cannot name a leader whose renewal PostgreSQL has lost, or has expired after a
     * clock jump. Most runs of {@link PromotionScripts} cause this.
     */
    STATUS_AFTER_LOST_RENEWAL(12),
    /** The status is unknown on a standby that cannot reach PostgreSQL. */
    STATUS_WITHOUT_DATABASE(11),
    /** PostgreSQL does not record consent, so a view of the database alone shows no leader during a ride-through. */
    STATUS_DURING_RIDE_THROUGH(10),
    /** Because of clock drift, PostgreSQL may see the validity period end up to one margin early. */
    STATUS_WITHIN_MARGIN(4),
    /** The age of a timestamp is wrong if the database clock has been set back since. */
    STATUS_AFTER_CLOCK_SET_BACK(11),
    /** An earlier release sends few heartbeats, so its crashed instances are listed until they are stale. */
    STATUS_OF_EARLIER_RELEASE(1),
    /** After its last failure, the work must run for a while before the status clears. That time is checked instead. */
    STATUS_WHILE_WORK_RECOVERS(1),
    /** Priorities and the preference for the previous leader only delay bids, which settings or drift can outweigh. */
    HEAD_START_OUTWEIGHED(1),
    /** Without notifications, the chosen standby can miss a handover. P7 then promises only that there is a leader. */
    HANDOVER_MISSED(0.5),
    /** P9: only fencing covers work that overruns its deadline, because it was paused or is stuck. */
    WORK_OVERRAN(2),
    /** P10 says where the work ends up. It can fail faster than the ranks spread, and reach a second broken host. */
    RANKS_NOT_YET_SPREAD(0.1),
    /** P10 allows failback attempts. Their backoff is checked instead of the share of time on a healthy host. */
    FAILBACK_ATTEMPTS(0.5);

    final double maxPercentOfRuns;

    Exemption(double maxPercentOfRuns) {
        this.maxPercentOfRuns = maxPercentOfRuns;
    }
}
