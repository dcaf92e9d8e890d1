package io.incumbent.process.chaos;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SplittableRandom;

/** A fault that {@link CrontabChaos} injects into the leader or a store, and its moment in a wave of jobs. */
record CrontabFault(Kind kind, Moment moment) {

    enum Kind {
        STEP_DOWN(Moment.RUNNING),
        FORCED_STEP_DOWN(Moment.RUNNING),
        /** Sends SIGTERM to the leader and restarts it. */
        STOP(Moment.DUE),
        /** Like {@link #STOP}, but repeats the signal, which stops the jobs. */
        FORCED_STOP(Moment.RUNNING),
        /** Sends SIGKILL to the leader, and restarts it either immediately or after the failover. */
        KILL(Moment.DUE),
        /** Freezes the leader with SIGSTOP until another host becomes the leader. */
        PAUSE(Moment.DUE),
        /** Partitions the leader from both stores until another host becomes the leader. */
        PARTITION(Moment.RUNNING),
        POSTGRES_CRASH(Moment.DUE),
        POSTGRES_FREEZE(Moment.DUE),
        /** Kills Redis, which loses its data. */
        REDIS_CRASH(Moment.BEFORE_DUE);

        /** The moment of the first fault of this kind. */
        private final Moment firstMoment;

        Kind(Moment firstMoment) {
            this.firstMoment = firstMoment;
        }
    }

    enum Moment {
        /** Around the last moment at which a planned handover may begin. */
        BEFORE_DUE(-1300, -100),
        /** While the leader records the runs and starts them. */
        DUE(-10, 40),
        RUNNING(200, 800);

        private final int fromMillis;
        private final int toMillis;

        Moment(int fromMillis, int toMillis) {
            this.fromMillis = fromMillis;
            this.toMillis = toMillis;
        }

        /** Returns a time relative to the one at which the wave is due. */
        Duration offset(SplittableRandom random) {
            return Duration.ofMillis(random.nextInt(fromMillis, toMillis));
        }
    }

    /**
     * Returns every kind of fault once, followed by random ones up to the given number. The first is a step-down, which
     * has to wait for the long jobs of the first wave.
     */
    static List<CrontabFault> plan(int count, SplittableRandom random) {
        var faults = new ArrayList<CrontabFault>();
        for (var kind : Kind.values()) {
            faults.add(new CrontabFault(kind, kind.firstMoment));
        }
        Collections.shuffle(faults.subList(1, faults.size()), random);
        while (faults.size() < count) {
            var kind = Kind.values()[random.nextInt(Kind.values().length)];
            var moment = random.nextBoolean() ? Moment.DUE : random.nextBoolean() ? Moment.RUNNING : Moment.BEFORE_DUE;
            faults.add(new CrontabFault(kind, moment));
        }
        return faults;
    }

    @Override
    public String toString() {
        return kind + " " + moment;
    }
}
