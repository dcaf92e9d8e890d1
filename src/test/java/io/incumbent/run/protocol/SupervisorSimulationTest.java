package io.incumbent.run.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import io.incumbent.Extended;
import io.incumbent.election.simulation.CoreMutant;
import io.incumbent.election.simulation.MutatedCore;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;

/** Runs the simulation against the state machine, and against mutants of it to show that it detects bugs. */
@Tag("simulation")
public class SupervisorSimulationTest {

    private static final int SEEDS = 5000;

    public static final List<CoreMutant> MUTANTS = List.of(
            mutant("Start(var deadline) when now < deadline", "Start(var deadline) when now >= 0", "starts once"),
            mutant("AwaitingDeadline && now < deadline", "AwaitingDeadline", "starts once"),
            mutant("now >= step.state().wakeAt()", "event instanceof Event.Tick", "does not spin"),
            mutant(
                    "state.deadline(), now + stopTimeout.toNanos()",
                    "State.NEVER, now + stopTimeout.toNanos()",
                    "on time"),
            mutant("once && now < state.deadline()", "once", "has a result"),
            mutant("now + LEFTOVER_GRACE.toNanos()", "now", "for a reason"),
            mutant(
                    "instanceof Lingering && now < running.deadline()",
                    "instanceof Lingering && now < 0",
                    "killed early"),
            mutant("? reportLeftovers(step) : step", "? step : step", "leftovers are reported"),
            mutant("&& !(program instanceof Foreground)", "&& program instanceof Daemon", "orphans receive"),
            mutant(".then(sigterm(next))", "", "receive SIGTERM"),
            mutant("now + DAEMONIZE_GRACE.toNanos()", "now", "time to detach"),
            new CoreMutant(
                    "any child counts as the main process",
                    "run/protocol/Program",
                    "&& pid == mainPid",
                    "",
                    "for a reason"),
            mutant("&& exitCode != 0", "&& exitCode < 0", "exit code"),
            mutant("now >= terminating.deadline()", "false", "exit code"),
            mutant("killing.waited() >= KILL_TIMEOUT.toNanos()", "killing.waited() < 0", "has a limit"),
            mutant("killing.waited() >= KILL_TIMEOUT.toNanos()", "killing.waited() > 0", "gives up only"),
            mutant(", new Command.ReportSurvivors()", "", "unreported"));

    @Test
    void invariantsHold() {

        var exitCodes = new HashSet<Integer>();

        for (int seed = 0; seed < SEEDS; seed++) {
            try {
                exitCodes.add(new SupervisorSimulation(seed).run());
            } catch (AssertionError e) {
                throw new AssertionError("seed " + seed + " " + e.getMessage(), e);
            }
        }

        assertThat(exitCodes).as("every outcome is reached").contains(0, 3, 70, 126, 137, 143, 192, 255);
    }

    @Extended
    @TestFactory
    Stream<DynamicTest> detectsMutants(@TempDir Path directory) throws IOException {
        return new MutatedCore(MUTANTS, directory).detectionsBy(SupervisorSimulationTest.class);
    }

    private static CoreMutant mutant(String original, String mutated, String violation) {
        return new CoreMutant(original + " -> " + mutated, "run/protocol/Supervision", original, mutated, violation);
    }

    /** Called reflectively, inside the class loader that contains the mutant. */
    static boolean detects(String violation) {
        return IntStream.range(0, SEEDS)
                .anyMatch(seed -> findViolation(seed).orElse("").contains(violation));
    }

    private static Optional<String> findViolation(int seed) {
        try {
            var _ = new SupervisorSimulation(seed).run();
            return Optional.empty();
        } catch (AssertionError e) {
            return Optional.of(e.toString());
        }
    }
}
