package io.incumbent.election.simulation;

import io.incumbent.election.protocol.Timing;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * A group whose configuration a test chooses, instead of drawing it from a seed. It has the default timing, a health
 * check and operators, and it suffers only the faults that the test injects.
 *
 * @param priorities the priority of each instance. The first instance starts first, so it is the initial leader.
 */
record Setup(
        LeaseModes.Mode mode,
        LeaseModes.Notifications notifications,
        List<Integer> priorities,
        Optional<Duration> failbackDelay,
        boolean healthBackoff) {

    static final Timing TIMING = new Timing(
            Duration.ofSeconds(9),
            Duration.ofSeconds(3),
            Duration.ofSeconds(1),
            Duration.ofSeconds(1),
            Duration.ofSeconds(2),
            Timing.RedisOutage.STEP_DOWN);

    /** How long the leader's work takes to stop. */
    static final Duration DRAIN_TIME = Duration.ofSeconds(1);

    static Setup of(LeaseModes.Mode mode, Integer... priorities) {
        return new Setup(mode, LeaseModes.Notifications.LISTEN, List.of(priorities), Optional.empty(), true);
    }

    Setup withFailback(Duration delay) {
        return new Setup(mode, notifications, priorities, Optional.of(delay), healthBackoff);
    }

    Setup withoutHealthBackoff() {
        return new Setup(mode, notifications, priorities, failbackDelay, false);
    }

    SimulationParameters parameters(PlantedBug bug) {
        return new SimulationParameters(
                bug,
                priorities.size(),
                TIMING,
                SimulationParameters.UnreliableStore.NEITHER,
                mode,
                SimulationParameters.Feature.NONE,
                false,
                List.of(),
                0,
                false,
                false,
                false,
                0,
                0,
                0,
                Duration.ZERO,
                10,
                false,
                false);
    }
}
