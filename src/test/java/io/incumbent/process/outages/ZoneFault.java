package io.incumbent.process.outages;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.random.RandomGenerator;

/**
 * The plan for the failure of one zone. Each position counts from that zone, so 0 is the failing zone, and 1 and 2
 * are the surviving ones.
 *
 * @param leader the position of both groups' leaders
 * @param postgres the position of the PostgreSQL primary
 * @param replica the position of the PostgreSQL replica
 * @param redis the position of the Redis primary
 * @param isolation how long a partitioned PostgreSQL primary keeps running
 * @param outage the time from the stop of a failing PostgreSQL primary to the promotion of its replica
 */
record ZoneFault(
        Kind kind,
        int leader,
        int postgres,
        int replica,
        int redis,
        Duration isolation,
        Duration outage,
        List<Restart> restarts) {

    static final int FAILING = 0;

    /**
     * The leader keeps both primaries until it has forgotten the standbys, and then loses PostgreSQL. The replica is
     * promoted immediately, while the leader's last renewal is still valid.
     */
    static final ZoneFault ISOLATED_LEADER =
            new ZoneFault(Kind.PARTITION, FAILING, FAILING, 1, FAILING, ttls(2.9), Duration.ZERO, List.of());

    enum Kind {
        /** The zone keeps running, but cannot reach the others. */
        PARTITION,
        /** All processes of the zone die, and their peers are not notified. */
        LOSS
    }

    enum Phase {
        /** The zone has just failed. */
        ONSET,
        /** The partitioned PostgreSQL primary is still running, and Redis has dropped its unreachable replicas. */
        ISOLATION,
        /** There is no PostgreSQL primary. */
        OUTAGE,
        /** The work has resumed in a surviving zone, and the failed zone has not returned yet. */
        FAILED_OVER
    }

    /** A restart of both instances in a zone, with SIGTERM if it is graceful, and with SIGKILL otherwise. */
    record Restart(Phase phase, int position, boolean graceful) {

        @Override
        public String toString() {
            return phase + ":" + position + ":" + (graceful ? "graceful" : "hard");
        }
    }

    /** What the failing zone holds. */
    private record Placement(boolean leader, boolean postgres, boolean redis) {}

    /** Returns {@link #ISOLATED_LEADER} followed by random faults. */
    static List<ZoneFault> plan(int count, RandomGenerator random) {
        var faults = new ArrayList<>(List.of(ISOLATED_LEADER));
        while (faults.size() < count) {
            shuffledPlacements(random).forEach(placement -> faults.add(random(placement, random)));
        }
        return faults.subList(0, count);
    }

    /** Returns every placement, so that no seed misses one. In a third of them, the zone holds everything. */
    private static List<Placement> shuffledPlacements(RandomGenerator random) {
        var placements = new ArrayList<>(Collections.nCopies(3, new Placement(true, true, true)));
        for (int bits = 0; bits < 8; bits++) {
            placements.add(new Placement((bits & 1) != 0, (bits & 2) != 0, (bits & 4) != 0));
        }
        Collections.shuffle(placements, random);
        return placements;
    }

    private static ZoneFault random(Placement placement, RandomGenerator random) {
        var kind = random.nextInt(4) == 0 ? Kind.LOSS : Kind.PARTITION;
        int leader = position(placement.leader(), random);
        int postgres = position(placement.postgres(), random);
        int redis = position(placement.redis(), random);
        int replica = (postgres + random.nextInt(1, 3)) % 3;
        var isolation = ttls(random.nextInt(4) == 0 ? random.nextDouble(2) : random.nextDouble(2.9, 3.5));
        var outage = ttls(random.nextDouble(1.5));

        var restarts = new ArrayList<Restart>();
        for (var phase : Phase.values()) {
            boolean occurs = switch (phase) {
                case ONSET, FAILED_OVER -> true;
                case ISOLATION -> postgres == FAILING && kind == Kind.PARTITION;
                case OUTAGE -> postgres == FAILING;
            };
            if (occurs && random.nextInt(3) == 0) {
                int position = position(kind == Kind.PARTITION && random.nextBoolean(), random);
                restarts.add(new Restart(phase, position, random.nextBoolean()));
            }
        }
        return new ZoneFault(kind, leader, postgres, replica, redis, isolation, outage, List.copyOf(restarts));
    }

    private static int position(boolean failing, RandomGenerator random) {
        return failing ? FAILING : random.nextInt(1, 3);
    }

    private static Duration ttls(double count) {
        return Duration.ofMillis(Math.round(count * ZoneChaos.TTL.toMillis()));
    }

    List<Restart> restartsIn(Phase phase) {
        return restarts.stream().filter(restart -> restart.phase() == phase).toList();
    }

    @Override
    public String toString() {
        var text = "kind=" + kind + " leader=" + leader + " postgres=" + postgres + " replica=" + replica + " redis="
                + redis;
        if (kind == Kind.PARTITION && postgres == FAILING) {
            text += " isolation=" + isolation.toSeconds() + "s";
        }
        return (text + " restarts=" + restarts).toLowerCase(Locale.ROOT);
    }
}
