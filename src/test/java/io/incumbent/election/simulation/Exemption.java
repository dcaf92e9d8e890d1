package io.incumbent.election.simulation;

import java.util.List;

/**
 * Every condition under which the simulation excuses a run or a check. A run counts only if it needed the exemption,
 * and {@link ElectionSimulationTest} fails if a scenario exceeds its budget. Add an exemption or raise a budget only
 * with a trace that shows that the product is right.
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
    ACKNOWLEDGED_LEASE_LOST(new Budget("outage-swarm", 1)),
    /** A zone failed with both primaries, and PostgreSQL hides its timeline. Terms may then repeat. */
    TERM_LOST_WITH_HIDDEN_TIMELINE(new Budget("zone-lost-terms", 100)),
    /** Production never reuses an ID. Such runs check safety, but not recovery, the status or the successor. */
    REUSED_IDS(new Budget("reused-id", 100), new Budget(".*", 9)),
    /** A store remembers only the latest release, so a late request or a lost write can restore a released lease. */
    RELEASED_LEASE_RESTORED(new Budget("sessions|.*swarm", 0.2)),
    /**
     * Until its next renewal, the status cannot name a leader whose renewal PostgreSQL has lost, or has expired after a
     * clock jump. Most runs of {@link PromotionScripts} cause this.
     */
    STATUS_AFTER_LOST_RENEWAL(
            new Budget("promotion-swarm|term-lost|zone-elected-standby.*", 50),
            new Budget("promotion-(lost-successor|mixed-timings|released|repeated|replaced-redis|without-lease)", 100),
            new Budget("late-release|partial-renewal|zone-forgotten-standbys|zone-restart", 100),
            new Budget("zones.*", 20),
            new Budget("sessions|.*swarm", 12)),
    /** The status is unknown on a standby that cannot reach PostgreSQL. */
    STATUS_WITHOUT_DATABASE(
            new Budget("partition", 50),
            new Budget("sessions|.*swarm|outage-leader-only", 30),
            new Budget("promotion-(lost-successor|mixed-timings)", 0.5)),
    /** PostgreSQL does not record consent, so a view of the database alone shows no leader during a ride-through. */
    STATUS_DURING_RIDE_THROUGH(
            new Budget("outage-leader-only", 50),
            new Budget("outage-swarm", 75),
            new Budget("outage-(shutdown|notifications|step-down|limit|row-lock|late-reconnect|two-primaries)", 100),
            new Budget("zone-(lost-terms|unknown-standbys|lost-renewal)|promotion-ride-through", 100)),
    /** Because of clock drift, PostgreSQL may see the validity period end up to one margin early. */
    STATUS_WITHIN_MARGIN(
            new Budget("drift|lease-lost|foreign-lease", 30),
            new Budget("clocks-back|overflow|outage-stale-heartbeats|promotion-resume", 10),
            new Budget(".*", 3)),
    /** The age of a timestamp is wrong if the database clock has been set back since. */
    STATUS_AFTER_CLOCK_SET_BACK(
            new Budget("swarm", 20), new Budget("sessions|.*-swarm|clocks-back|endless-record", 33)),
    /** After its last failure, the work must run for a while before the status clears. That time is checked instead. */
    STATUS_WHILE_WORK_RECOVERS(new Budget("swarm|promotion-swarm|unhealthy", 1)),
    /** Priorities and the preference for the previous leader only delay bids, which settings or drift can outweigh. */
    HEAD_START_OUTWEIGHED(new Budget("swarm|promotion-swarm", 1.5)),
    /** Without notifications, the chosen standby can miss a handover. P7 then promises only that there is a leader. */
    HANDOVER_MISSED(new Budget("swarm", 0.3), new Budget("commands|unhealthy", 1)),
    /** P9: only fencing covers work that overruns its deadline, because it was paused or is stuck. */
    WORK_OVERRAN(
            new Budget("(failback|planned)-(unhealthy|forced|second-sigterm)|session-hung-cleanup", 100),
            new Budget("work-swarm", 20)),
    /** P10 says where the work ends up. It can fail faster than the ranks spread, and reach a second broken host. */
    RANKS_NOT_YET_SPREAD(new Budget("work-swarm", 1)),
    /** P10 allows failback attempts. Their backoff is checked instead of the share of time on a healthy host. */
    FAILBACK_ATTEMPTS(new Budget("work-swarm", 5));

    /** The share of runs that may need an exemption, in each of the scenarios whose names match the pattern. */
    private record Budget(String scenarios, double percent) {}

    @SuppressWarnings("ImmutableEnumChecker") // The list is unmodifiable.
    private final List<Budget> budgets;

    /** The first matching budget applies. A scenario without one must never need the exemption. */
    Exemption(Budget... budgets) {
        this.budgets = List.of(budgets);
    }

    /** Returns how many runs may be excused. By chance, a sample can exceed its share by four standard deviations. */
    double allowedRuns(String scenario, int runs) {
        double share = budgets.stream()
                .filter(it -> scenario.matches(it.scenarios()))
                .findFirst()
                .map(it -> it.percent() / 100)
                .orElse(0.0);
        return Math.ceil(runs * share + 4 * Math.sqrt(runs * share * (1 - share)));
    }
}
