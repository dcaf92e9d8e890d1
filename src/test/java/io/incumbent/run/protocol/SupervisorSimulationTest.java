package io.incumbent.run.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import io.incumbent.Extended;
import io.incumbent.run.protocol.SupervisorSimulation.MachineFactory;
import java.lang.invoke.MethodHandles;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the simulation against the state machine, and against mutants of it to show that it detects bugs. */
class SupervisorSimulationTest {

    private static final int SEEDS = 5000;
    private static final Path SOURCE = Path.of("src/main/java/io/incumbent/run/protocol/Supervision.java");

    private record Mutant(String original, String mutated, String violatedInvariant) {}

    private static final List<Mutant> MUTANTS = List.of(
            new Mutant("Start(var deadline) when now < deadline", "Start(var deadline) when now >= 0", "starts once"),
            new Mutant("AwaitingDeadline && now < deadline", "AwaitingDeadline", "starts once"),
            new Mutant("now >= step.state().wakeAt()", "event instanceof Event.Tick", "does not spin"),
            new Mutant("state.deadline(), now + stopTimeoutNanos", "State.NEVER, now + stopTimeoutNanos", "on time"),
            new Mutant("exitCode == 0 && !once", "exitCode == 0", "receive SIGTERM"),
            new Mutant(".then(Step.to(next, new Command.TerminateAll()))", "", "receive SIGTERM"),
            new Mutant("now + DAEMONIZE_GRACE.toNanos()", "now", "time to detach"),
            new Mutant("&& pid == mainPid", "", "for a reason"),
            new Mutant("&& exitCode != 0", "&& exitCode < 0", "exit code"),
            new Mutant("now >= terminating.deadline()", "false", "exit code"),
            new Mutant("killing.waited() >= KILL_TIMEOUT.toNanos()", "killing.waited() < 0", "has a limit"),
            new Mutant("killing.waited() >= KILL_TIMEOUT.toNanos()", "killing.waited() > 0", "gives up only"),
            new Mutant(", new Command.ReportSurvivors()", "", "unreported"));

    @Test
    void invariantsHold() {
        MachineFactory factory = (stopTimeout, once) -> new Supervision(stopTimeout, once)::step;
        var exitCodes = new HashSet<Integer>();

        for (int seed = 0; seed < SEEDS; seed++) {
            try {
                exitCodes.add(new SupervisorSimulation(seed, factory).run());
            } catch (AssertionError e) {
                throw new AssertionError("seed " + seed + " " + e.getMessage(), e);
            }
        }

        assertThat(exitCodes).as("every outcome is reached").contains(0, 3, 70, 126, 137, 143, 192, 255);
    }

    @Test
    @Extended
    void detectsMutants(@TempDir Path directory) throws Exception {
        compileMutants(directory);

        for (int i = 0; i < MUTANTS.size(); i++) {
            var bytes = Files.readAllBytes(directory.resolve("io/incumbent/run/protocol/Mutant" + i + ".class"));
            var factory = (MachineFactory) MethodHandles.lookup()
                    .defineClass(bytes)
                    .getDeclaredMethod("factory")
                    .invoke(null);

            var invariant = MUTANTS.get(i).violatedInvariant();
            boolean detected = IntStream.range(0, SEEDS)
                    .mapToObj(seed -> findViolation(seed, factory))
                    .flatMap(Optional::stream)
                    .anyMatch(violation -> violation.contains(invariant));

            assertThat(detected).as("%s", MUTANTS.get(i)).isTrue();
        }
    }

    /** Compiles a renamed copy of the state machine for each mutant, all in one run of the compiler. */
    private static void compileMutants(Path directory) throws Exception {
        var source = Files.readString(SOURCE);
        var arguments = new ArrayList<>(
                List.of("-proc:none", "-cp", System.getProperty("java.class.path"), "-d", directory.toString()));
        for (int i = 0; i < MUTANTS.size(); i++) {
            var mutant = MUTANTS.get(i);
            assertThat(source).containsOnlyOnce(mutant.original());
            var mutated = source.replace(mutant.original(), mutant.mutated()).replaceFirst("}\\s*$", """
                    static SupervisorSimulation.MachineFactory factory() {
                        return (stopTimeout, once) -> new Supervision(stopTimeout, once)::step;
                    }}""");
            var file = directory.resolve("Mutant" + i + ".java");
            Files.writeString(file, mutated.replaceAll("\\bSupervision\\b", "Mutant" + i));
            arguments.add(file.toString());
        }
        assertThat(ToolProvider.getSystemJavaCompiler().run(null, null, null, arguments.toArray(String[]::new)))
                .isZero();
    }

    private static Optional<String> findViolation(int seed, MachineFactory factory) {
        try {
            var _ = new SupervisorSimulation(seed, factory).run();
            return Optional.empty();
        } catch (AssertionError e) {
            return Optional.of(e.toString());
        }
    }
}
