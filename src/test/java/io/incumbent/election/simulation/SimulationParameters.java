package io.incumbent.election.simulation;

import io.incumbent.election.protocol.Timing;
import io.incumbent.election.protocol.Timing.RedisOutage;
import io.incumbent.election.simulation.LeaseModes.Mode;
import java.time.Duration;
import java.util.List;
import java.util.random.RandomGenerator;

/**
 * The parameters of one simulation run, drawn from its seed before it starts.
 *
 * @param unreliableStore the one store that may lose acknowledged writes, or whose wall clock may jump ahead
 * @param restarts whether a restarted process can reuse a runtime directory
 * @param faults the kinds of faults that occur at random times, which is none in a directed run
 * @param drift the maximum deviation of a clock's rate from real time, in either direction
 * @param lossProbability the probability that a message is lost
 * @param duplicationProbability the probability that a message is delivered twice
 * @param delayProbability the probability that a message is delayed, by up to {@code maxDelay}
 * @param renewalsPerConsistencyCheck how often the leader checks on a new connection that PostgreSQL still records it
 *     as the leader
 * @param mixedTimings whether instances have different timing settings
 * @param reusedIds whether a restarted process reuses the ID of its predecessor and restarts its bid numbers
 */
record SimulationParameters(
        PlantedBug bug,
        int instanceCount,
        Timing timing,
        UnreliableStore unreliableStore,
        Mode mode,
        Feature feature,
        boolean restarts,
        List<Fault> faults,
        double drift,
        boolean extremeRates,
        boolean clockNearOverflow,
        boolean lateResponses,
        double lossProbability,
        double duplicationProbability,
        double delayProbability,
        Duration maxDelay,
        int renewalsPerConsistencyCheck,
        boolean mixedTimings,
        boolean reusedIds) {

    private static final int MAX_TIMING_FACTOR = 3;
    private static final int OUTAGE_LIMIT_IN_TTLS = 12;

    enum UnreliableStore {
        NEITHER,
        REDIS,
        POSTGRESQL
    }

    /** The optional feature that a run uses. */
    enum Feature {
        NONE,
        OPERATORS,
        HEALTH_CHECKS,
        PRIORITIES,
        FAILBACK
    }

    static SimulationParameters draw(
            RandomGenerator random, PlantedBug bug, boolean randomFaults, boolean ridesThrough) {
        var unreliableStore = pick(random, UnreliableStore.NEITHER, UnreliableStore.REDIS, UnreliableStore.POSTGRESQL);
        // When riding through a Redis outage, only PostgreSQL protects leadership, so it must be reliable.
        boolean rideThrough = unreliableStore != UnreliableStore.POSTGRESQL && random.nextInt(3) == 0;
        var base = randomTiming(random, rideThrough ? RedisOutage.RIDE_THROUGH : RedisOutage.STEP_DOWN);
        var timing = ridesThrough ? base.withDatabaseRideThrough(base.ttl().multipliedBy(OUTAGE_LIMIT_IN_TTLS)) : base;
        // The safety guarantee assumes that any two clock rates differ by less than margin / ttl. Each clock may
        // therefore drift by just under half of that.
        double drift = 0.499 * timing.margin().toNanos() / timing.ttl().toNanos();
        // A lease in PostgreSQL also requires PostgreSQL to be reliable.
        var mode = unreliableStore == UnreliableStore.POSTGRESQL
                ? Mode.REDIS
                : pick(random, Mode.REDIS, Mode.REDIS, Mode.POSTGRESQL, Mode.SWITCHING);
        boolean reusedIds = random.nextInt(12) == 0;
        return new SimulationParameters(
                bug,
                3 + random.nextInt(3),
                bug == PlantedBug.NO_MARGIN ? withoutMargin(timing) : timing,
                unreliableStore,
                mode,
                random.nextBoolean()
                        ? pick(random, Feature.values())
                        : pick(random, Feature.NONE, Feature.NONE, Feature.OPERATORS),
                !reusedIds && random.nextInt(3) == 0,
                randomFaults ? Fault.draw(random, unreliableStore, mode) : List.of(),
                random.nextInt(4) == 0 ? 0 : drift,
                random.nextBoolean(),
                random.nextInt(3) > 0,
                random.nextBoolean(),
                randomFaults && random.nextBoolean() ? pick(random, 0.01, 0.05, 0.15) : 0,
                randomFaults && random.nextBoolean() ? pick(random, 0.01, 0.1, 0.3) : 0,
                randomFaults && random.nextBoolean() ? pick(random, 0.002, 0.02, 0.1) : 0,
                timing.ttl().dividedBy(1 + random.nextInt(8)),
                1 + random.nextInt(10),
                random.nextInt(3) == 0,
                reusedIds);
    }

    boolean hasUnreliableRedis() {
        return unreliableStore == UnreliableStore.REDIS;
    }

    boolean hasUnreliablePostgresql() {
        return unreliableStore == UnreliableStore.POSTGRESQL;
    }

    /**
     * Draws the timing for a new instance. Instances can differ, as they do during a configuration rollout.
     * Ride-through applies only to a lease in Redis.
     */
    Timing drawTiming(RandomGenerator random, SimulatedNetwork.Store leaseStore) {
        return scaledTiming(
                mixedTimings ? 1 + random.nextInt(MAX_TIMING_FACTOR) : 1,
                leaseStore == SimulatedNetwork.Store.REDIS ? timing.redisOutage() : RedisOutage.STEP_DOWN);
    }

    /** Returns the timing settings with the longest TTL that an instance in this run can have. */
    Timing longestTiming() {
        return mixedTimings ? scaledTiming(MAX_TIMING_FACTOR, timing.redisOutage()) : timing;
    }

    /** Scales the TTL, the renew interval, and the margin together, so the tolerated clock drift stays the same. */
    private Timing scaledTiming(int factor, RedisOutage outage) {
        return new Timing(
                timing.ttl().multipliedBy(factor),
                timing.renewInterval().multipliedBy(factor),
                timing.margin().multipliedBy(factor),
                timing.callTimeout(),
                timing.drainTimeout(),
                outage);
    }

    /** Returns the maximum real time that a lease or term can last on the slowest clock. */
    Duration longestTtl() {
        return realDurationOnSlowestClock(longestTiming().ttl());
    }

    /** Returns how long {@code duration} takes in real time on the slowest clock. */
    Duration realDurationOnSlowestClock(Duration duration) {
        return Duration.ofNanos((long) (duration.toNanos() / (1 - drift)));
    }

    private static Timing randomTiming(RandomGenerator random, RedisOutage outage) {
        return switch (random.nextInt(4)) {
            case 0 -> timingFromMillis(10_000, 3_000, 1_000, 1_000, 2_000, outage);
            case 1 -> timingFromMillis(10_000, 2_000, 2_000, 1_990, 1_000, outage);
            case 2 -> timingFromMillis(3_000, 1_000, 300, 500, 500, outage);
            default -> timingFromMillis(30_000, 10_000, 1_500, 3_000, 5_000, outage);
        };
    }

    private static Timing timingFromMillis(
            long ttl, long renewInterval, long margin, long callTimeout, long drainTimeout, RedisOutage outage) {
        return new Timing(
                millis(ttl), millis(renewInterval), millis(margin), millis(callTimeout), millis(drainTimeout), outage);
    }

    private static Timing withoutMargin(Timing base) {
        return new Timing(
                base.ttl(),
                base.renewInterval(),
                millis(1),
                base.callTimeout(),
                base.drainTimeout(),
                base.redisOutage());
    }

    private static Duration millis(long millis) {
        return Duration.ofMillis(millis);
    }

    @SafeVarargs
    private static <T> T pick(RandomGenerator random, T... choices) {
        return choices[random.nextInt(choices.length)];
    }
}
