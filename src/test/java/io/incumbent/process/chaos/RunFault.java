package io.incumbent.process.chaos;

import io.incumbent.process.OutageSettings;
import java.util.EnumSet;
import java.util.List;

/** A fault that {@link RunChaos} injects into the instance whose program is running. */
enum RunFault {
    /** Sends SIGKILL to the instance and restarts it. */
    KILL,
    /** Sends SIGTERM to the instance and restarts it. */
    STOP,
    /** Sends SIGKILL to the supervisor. The instance then exits and is restarted. */
    KILL_SUPERVISOR,
    /** Sends SIGKILL to the program. The instance then exits and is restarted. */
    KILL_PROGRAM,
    /** Freezes the instance with SIGSTOP until another instance becomes the leader. */
    PAUSE,
    /** Like {@link #PAUSE}, but also freezes the supervisor. */
    PAUSE_BOTH,
    /**
     * Prevents the instance and its supervisor from starting processes or threads. The instance is then
     * partitioned, killed and restarted.
     */
    PROCESS_LIMIT,
    /** Partitions the instance from both stores until another instance becomes the leader. */
    PARTITION,
    /** Like {@link #PARTITION}, but with all CPUs saturated. */
    PARTITION_UNDER_LOAD,
    /** Partitions all instances from PostgreSQL for longer than the TTL. */
    POSTGRES_OUTAGE,
    /** Partitions all instances from Redis for longer than the TTL. */
    REDIS_OUTAGE,
    /** Like {@link #POSTGRES_OUTAGE}, but PostgreSQL returns only for the standbys. */
    PARTIAL_RECOVERY,
    /** Like {@link #PARTIAL_RECOVERY}, but the instance loses Redis at the same moment. */
    PARTITION_AFTER_OUTAGE;

    /** Returns the faults to inject. The outages are included only if the instances ride through them. */
    static List<RunFault> enabled(OutageSettings settings) {
        return switch (settings) {
            case STEP_DOWN -> List.copyOf(EnumSet.range(KILL, PARTITION_UNDER_LOAD));
            case RECOMMENDED -> List.copyOf(EnumSet.complementOf(EnumSet.of(REDIS_OUTAGE)));
            case RIDE_THROUGH -> List.of(values());
        };
    }
}
