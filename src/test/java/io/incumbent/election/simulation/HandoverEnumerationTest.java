package io.incumbent.election.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import io.incumbent.Extended;
import io.incumbent.election.simulation.HandoverRun.Kind;
import io.incumbent.election.simulation.InvariantViolation.Invariant;
import io.incumbent.election.simulation.LeaseModes.Mode;
import io.incumbent.election.simulation.LeaseModes.Notifications;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Injects each single fault at each step of each kind of handover. {@link HandoverRun} has the checks. */
@Tag("simulation")
@Extended
class HandoverEnumerationTest {

    private static final Setup WITHOUT_NOTIFICATIONS =
            new Setup(Mode.POSTGRESQL, Notifications.NONE, List.of(0, 0), Optional.empty(), true);

    @ParameterizedTest
    @EnumSource
    void noSingleFaultMakesGroupWorseOff(Kind kind) {
        assertThat(HandoverEnumeration.violations(kind, HandoverEnumeration.TWO_INSTANCES, PlantedBug.NONE))
                .isEmpty();
    }

    @ParameterizedTest
    @EnumSource
    void noSingleFaultMakesLargerGroupWithoutRedisWorseOff(Kind kind) {
        assertThat(HandoverEnumeration.violations(kind, Setup.of(Mode.POSTGRESQL, 0, 0, 0), PlantedBug.NONE))
                .isEmpty();
    }

    @ParameterizedTest
    @EnumSource(names = {"STEP_DOWN_WITH_COOLDOWN", "SHUTDOWN"})
    void handoverDoesNotDependOnNotifications(Kind kind) {
        assertThat(HandoverEnumeration.violations(kind, WITHOUT_NOTIFICATIONS, PlantedBug.NONE))
                .isEmpty();
    }

    @ParameterizedTest
    @EnumSource(names = "SHUTDOWN_WITH_LATE_STANDBY", mode = EnumSource.Mode.EXCLUDE)
    void successorTakesOverPromptlyIfNothingFails(Kind kind) {
        assertThat(gapWithoutFault(kind, HandoverEnumeration.TWO_INSTANCES))
                .isBetween(Duration.ofNanos(1), Duration.ofMillis(100));
        assertThat(gapWithoutFault(kind, WITHOUT_NOTIFICATIONS)).isBetween(Duration.ofNanos(1), Duration.ofMillis(300));
    }

    @Test
    void workIsNotInterruptedForStandbyThatCannotLogIn() {
        try (var simulation = Simulation.settled(HandoverEnumeration.TWO_INSTANCES, 0, PlantedBug.NONE, Trace.SILENT)) {
            var leader = simulation.instances().getFirst();
            var record = leader.verifiedRecord().orElseThrow();
            simulation.instances().getLast().login().setRejected(true);

            long command = simulation.operators().issueStepDown(record.term(), Optional.empty(), Duration.ZERO);
            simulation.runFor(Duration.ofSeconds(1));

            assertThat(simulation.stores().peers().isRejected(command)).isTrue();
            assertThat(leader.verifiedRecord()).contains(record);
            assertThat(leader.work().drains()).isZero();
        }
    }

    /** Each mutant, and the kind of handover that it affects. */
    static final Map<CoreMutant, Kind> MUTANTS = Map.of(
            new CoreMutant(
                            "steps down for a nominee that never accepted",
                            "handover/SuccessorTransitions",
                            "if (awaiting.isNomination() && isOutOfTime(search)) {",
                            "if (awaiting.isNomination()) { draft.stepDownFor(awaiting.request()); return; }"
                                    + " if (false) {",
                            Invariant.P7_SUCCESSOR_ACCEPTED),
                    Kind.STEP_DOWN,
            new CoreMutant(
                            "accepts although it cannot log in",
                            "handover/HandoverExecutor",
                            "prepared -> onClaimPrepared(request, prepared)",
                            "prepared -> onClaimPrepared(request, true)",
                            Invariant.P7_SUCCESSOR_ACCEPTED),
                    Kind.STEP_DOWN,
            new CoreMutant(
                            "keeps an unused connection open",
                            "store/ClaimPreparation",
                            "stores.terms().discardPreparedClaim();",
                            "",
                            Invariant.P7_NOTHING_LEFT_BEHIND),
                    Kind.STEP_DOWN,
            new CoreMutant(
                            "restarts the wait for a standby after a failed nomination",
                            "handover/SuccessorTransitions",
                            "if (canQuery() && !isOutOfTime(search)) {",
                            "if (awaiting.isNomination()) { startSearch(); }"
                                    + " else if (canQuery() && !isOutOfTime(search)) {",
                            Invariant.HANDOVER_TIME_LIMIT),
                    Kind.SHUTDOWN_WITH_LATE_STANDBY,
            new CoreMutant(
                            "applies the cooldown of a rejected command",
                            "handover/CommandHandler",
                            "rejections.put(id, reason);",
                            "",
                            Invariant.P7_NOTHING_LEFT_BEHIND),
                    Kind.STEP_DOWN_AFTER_REJECTION,
            new CoreMutant(
                            "starts the cooldown although no successor has taken over",
                            "eligibility/Eligibility",
                            "awaitingSuccessor = awaiting;",
                            "",
                            Invariant.P6_LEADER_AVAILABLE),
                    Kind.STEP_DOWN_WITH_COOLDOWN);

    @TestFactory
    Stream<DynamicTest> detectsMutants(@TempDir Path directory) throws IOException {
        var mutants = List.copyOf(MUTANTS.keySet());
        var core = new MutatedCore(mutants, directory);
        return mutants.stream()
                .map(mutant -> dynamicTest(
                        mutant.name(),
                        () -> core.assertDetected(
                                mutant,
                                HandoverEnumeration.class,
                                String.valueOf(MUTANTS.get(mutant)),
                                mutant.violation())));
    }

    private static Duration gapWithoutFault(Kind kind, Setup setup) {
        var run = new HandoverRun(kind, setup, Optional.empty(), PlantedBug.NONE, Trace.SILENT);
        run.run();
        return run.longestGap();
    }
}
