package io.incumbent.election.simulation;

import java.util.Locale;
import java.util.Optional;
import java.util.logging.Level;
import java.util.logging.Logger;

/**
 * The entry point of {@code make simulate}. {@code SEED=123} replays one seed and prints its trace.
 * {@code WORLDS=200000} runs that many seeds without a trace. {@code SCENARIO=sessions} selects a {@link Scenario}
 * other than {@code swarm}. {@code VARIANT=NO_FENCE} plants the named {@link PlantedBug}.
 */
final class Replay {

    /** A logger keeps its level only while it is strongly reachable. */
    private static final Logger LOGGER = Logger.getLogger("io.incumbent");

    private Replay() {}

    public static void main(String[] args) {
        LOGGER.setLevel(Level.OFF);
        var scenario = Scenario.named(setting("SCENARIO").orElse("swarm"));
        long seed = Long.parseLong(setting("SEED").orElse("0"));
        var bug = PlantedBug.valueOf(setting("VARIANT").orElse("NONE").toUpperCase(Locale.ROOT));
        var count = setting("WORLDS").map(Long::parseLong);
        var failure = count.isPresent()
                ? scenario.runs(seed, count.get())
                        .parallel()
                        .flatMap(run -> run.failure(bug, new Tally()))
                        .findFirst()
                : new Run(scenario, seed)
                        .execute(bug, new Trace(System.out), new Tally())
                        .map(InvariantViolation::getMessage);
        var seeds = count.map(it -> "seeds " + seed + " to " + (seed + it - 1)).orElse("seed " + seed);
        System.out.printf("%s, %s, %s: %s%n", scenario.name(), seeds, bug, failure.orElse("all invariants held"));
        System.exit(failure.isPresent() ? 1 : 0);
    }

    private static Optional<String> setting(String name) {
        return Optional.ofNullable(System.getenv(name)).filter(value -> !value.isEmpty());
    }
}
