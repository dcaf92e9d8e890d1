package io.incumbent.election.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.incumbent.Extended;
import io.incumbent.Slice;
import io.incumbent.election.simulation.InvariantViolation.Invariant;
import io.incumbent.election.simulation.SessionSimulator.ClientBug;
import io.incumbent.platform.logging.LogCapture;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Runs the election simulation with application sessions. See {@link SessionSimulator}. */
@ResourceLock(LogCapture.COORDINATOR_LOG)
class SessionSimulationTest {

    private static final int ALL_SEEDS = 2_000;
    private static final int QUICK_SEEDS = 100;

    @Test
    void atMostOneSessionIsActive() {
        int seeds = Slice.all() ? ALL_SEEDS : QUICK_SEEDS;
        var terms = new LongAdder();
        try (var _ = CoordinatorLogSilencer.silence()) {
            assertThat(LongStream.range(0, seeds)
                            .parallel()
                            .mapToObj(seed -> run(seed, ClientBug.NONE, terms)
                                    .map(violation -> "seed " + seed + ": " + violation.getMessage()))
                            .flatMap(Optional::stream))
                    .isEmpty();
        }
        assertThat(terms.sum()).as("terms that were granted to a session").isGreaterThan(2L * seeds);
    }

    private static Optional<InvariantViolation> run(long seed, ClientBug bug, LongAdder terms) {
        var simulation = Simulation.withSessions(seed, bug, Trace.SILENT);
        try {
            simulation.run();
            terms.add(simulation.sessions().orElseThrow().grantedTerms());
            return Optional.empty();
        } catch (InvariantViolation violation) {
            return Optional.of(violation);
        }
    }

    /** Returns the first seed, starting at the given one, that violates the invariant, or -1. */
    static long findViolation(String bug, String invariant, String firstSeed) {
        try (var _ = CoordinatorLogSilencer.silence()) {
            return LongStream.range(Long.parseLong(firstSeed), ALL_SEEDS)
                    .filter(seed -> run(seed, ClientBug.valueOf(bug), new LongAdder())
                            .filter(violation -> violation.invariant() == Invariant.valueOf(invariant))
                            .isPresent())
                    .findFirst()
                    .orElse(-1);
        }
    }

    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "NONE")
    void detectsBugInTheClient(ClientBug bug) {
        assertDetected(bug, findViolation(bug.name(), Invariant.P9_ONE_ACTIVE_SESSION.name(), "0"));
    }

    static List<CoreMutant> mutants() {
        return List.of(
                new CoreMutant(
                        "does not save the deadline for the next process",
                        "session/Sessions",
                        "saveDeadline(response) && ",
                        "",
                        Invariant.P9_ONE_ACTIVE_SESSION,
                        31),
                new CoreMutant(
                        "releases while the session is working",
                        "session/Sessions",
                        "serial.execute(() -> release(() -> executor.accept(command)));",
                        "executor.accept(command);",
                        Invariant.P9_ONE_ACTIVE_SESSION,
                        18),
                new CoreMutant(
                        "releases at the stop timeout",
                        "session/SessionTransition",
                        "when active.until().hasPassed(now)",
                        "when active.extendUntil().orElse(active.until()).earlier(active.until()).hasPassed(now)",
                        Invariant.P9_ONE_ACTIVE_SESSION,
                        228),
                new CoreMutant(
                        "takes its own close as the end of the work",
                        "session/SessionTransition",
                        "sessions.remove(id);\n        commands.add(",
                        "onClosedByClient(id); commands.add(",
                        Invariant.P9_ONE_ACTIVE_SESSION,
                        11),
                new CoreMutant(
                        "passes a spent term to the next session",
                        "session/SessionTransition",
                        "case Grant.Spent spent -> !holds(spent.term());",
                        "case Grant.Spent spent -> true;",
                        Invariant.P9_ONE_SESSION_PER_TERM,
                        1),
                new CoreMutant(
                        "passes a paused term to a waiting worker",
                        "session/SessionTransition",
                        "owner == id || !holds(term);",
                        "true;",
                        Invariant.P9_ONE_SESSION_PER_TERM,
                        16),
                new CoreMutant(
                        "keeps a term whose session has ended",
                        "session/Sessions",
                        "endTerm.accept(term);",
                        "",
                        Invariant.SESSION_AVAILABLE,
                        0));
    }

    @Extended
    @ParameterizedTest(name = "{0}")
    @MethodSource("mutants")
    void detectsMutant(CoreMutant mutant) throws IOException {
        var seed = MutatedCore.of(mutant)
                .call(
                        SessionSimulationTest.class,
                        "findViolation",
                        ClientBug.NONE.name(),
                        mutant.violatedInvariant().name(),
                        Long.toString(mutant.seed()));

        assertDetected(mutant, (long) seed);
    }

    private static void assertDetected(Object bug, long seed) {
        assertThat(seed).as("the seed that detects %s", bug).isNotNegative();
        System.out.println(bug + " is detected at seed " + seed);
        try (var _ = CoordinatorLogSilencer.silence()) {
            assertThat(run(seed, ClientBug.NONE, new LongAdder())).isEmpty();
        }
    }
}
