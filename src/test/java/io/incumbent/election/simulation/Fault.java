package io.incumbent.election.simulation;

import io.incumbent.election.simulation.SimulationParameters.UnreliableStore;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.random.RandomGenerator;

/** The kinds of faults that {@link FaultSchedule} injects. */
enum Fault {
    PAUSE,
    SUSPEND,
    CRASH,
    STEP_DOWN,
    STOP,
    LEASE_STORE_PARTITION,
    POSTGRESQL_PARTITION,
    FULL_PARTITION,
    REDIS_OUTAGE,
    POSTGRESQL_OUTAGE,
    SLOW_LINK,
    SLOW_LINK_THEN_PARTITION,
    SPURIOUS_NOTIFICATION,
    STORE_CLOCK_BACK,
    STORE_CLOCK_FORWARD,
    LEASE_EXPIRY_LOSS,
    EXTENDED_RECORDS_THEN_PARTITION,
    TERM_CORRUPTION,
    FOREIGN_LEASE,
    REDIS_FAILOVER,
    REDIS_DATA_LOSS,
    POSTGRESQL_FAILOVER,
    POSTGRESQL_CRASH;

    /**
     * Draws the faults of one run. Most runs get only a few kinds (swarm testing), so that each kind occurs repeatedly
     * and is not masked by the others. One run in eight gets all of them.
     */
    static List<Fault> draw(RandomGenerator random, UnreliableStore unreliable, LeaseModes.Mode mode) {
        var faults = new ArrayList<>(List.of(values()));
        faults.removeIf(fault -> !fault.appliesTo(unreliable, mode));
        Collections.shuffle(faults, random);
        return List.copyOf(random.nextInt(8) == 0 ? faults : faults.subList(0, random.nextInt(2, 6)));
    }

    /** The guarantees assume that one store neither loses its data nor expires it early. */
    private boolean appliesTo(UnreliableStore unreliable, LeaseModes.Mode mode) {
        boolean usesRedis = mode != LeaseModes.Mode.POSTGRESQL;
        return switch (this) {
            case REDIS_OUTAGE, LEASE_EXPIRY_LOSS -> usesRedis;
            case TERM_CORRUPTION -> usesRedis && unreliable != UnreliableStore.POSTGRESQL;
            case FOREIGN_LEASE, REDIS_FAILOVER, REDIS_DATA_LOSS -> usesRedis && unreliable == UnreliableStore.REDIS;
            case STORE_CLOCK_FORWARD -> unreliable != UnreliableStore.NEITHER;
            case POSTGRESQL_FAILOVER -> unreliable == UnreliableStore.POSTGRESQL;
            case POSTGRESQL_CRASH -> mode != LeaseModes.Mode.REDIS;
            default -> true;
        };
    }
}
