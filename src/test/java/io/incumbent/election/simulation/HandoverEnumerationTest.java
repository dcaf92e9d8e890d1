package io.incumbent.election.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import io.incumbent.Extended;
import io.incumbent.election.simulation.HandoverRun.Kind;
import io.incumbent.election.simulation.InvariantViolation.Invariant;
import io.incumbent.election.simulation.LeaseModes.Mode;
import io.incumbent.election.simulation.LeaseModes.Notifications;
import io.incumbent.platform.logging.LogCapture;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Injects each single fault at each step of each kind of handover. {@link HandoverRun} has the checks. */
@ResourceLock(LogCapture.COORDINATOR_LOG)
class HandoverEnumerationTest {

    private static final Setup WITHOUT_NOTIFICATIONS =
            new Setup(Mode.POSTGRESQL, Notifications.NONE, List.of(0, 0), Optional.empty());

    @AutoClose
    @SuppressWarnings("UnusedVariable") // JUnit closes it after each test.
    private final CoordinatorLogSilencer silencer = CoordinatorLogSilencer.silence();

    @ParameterizedTest
    @EnumSource
    void noSingleFaultMakesGroupWorseOff(Kind kind) {
        assertThat(HandoverEnumeration.violations(kind, HandoverEnumeration.TWO_INSTANCES, PlantedBug.NONE))
                .isEmpty();
    }

    @Extended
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

    static Stream<Arguments> mutants() {
        return Stream.of(
                arguments(
                        "steps down for a nominee that never accepted",
                        "handover/SuccessorTransitions",
                        "if (awaiting.isDrained() && isOutOfTime(search)) {",
                        "if (awaiting.isDrained()) { draft.stepDownFor(awaiting.request()); return; } if (false) {",
                        Kind.STEP_DOWN,
                        Invariant.P7_SUCCESSOR_ACCEPTED),
                arguments(
                        "accepts although it cannot log in",
                        "handover/HandoverExecutor",
                        "prepared -> onClaimPrepared(request, prepared)",
                        "prepared -> onClaimPrepared(request, true)",
                        Kind.STEP_DOWN,
                        Invariant.P7_SUCCESSOR_ACCEPTED),
                arguments(
                        "keeps an unused connection open",
                        "store/ClaimPreparation",
                        "stores.terms().discardPreparedClaim();",
                        "",
                        Kind.STEP_DOWN,
                        Invariant.P7_NOTHING_LEFT_BEHIND),
                arguments(
                        "restarts the wait for a standby after a failed nomination",
                        "handover/SuccessorTransitions",
                        "if (canQuery() && !isOutOfTime(search)) {",
                        "if (awaiting.isDrained()) { startSearch(); } else if (canQuery() && !isOutOfTime(search)) {",
                        Kind.SHUTDOWN_WITH_LATE_STANDBY,
                        Invariant.HANDOVER_TIME_LIMIT),
                arguments(
                        "applies the cooldown of a rejected command",
                        "handover/CommandHandler",
                        "rejections.put(id, reason);",
                        "",
                        Kind.STEP_DOWN_AFTER_REJECTION,
                        Invariant.P7_NOTHING_LEFT_BEHIND),
                arguments(
                        "starts the cooldown although no successor has taken over",
                        "eligibility/Eligibility",
                        "awaitingSuccessor = awaiting;",
                        "",
                        Kind.STEP_DOWN_WITH_COOLDOWN,
                        Invariant.P6_LEADER_AVAILABLE));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("mutants")
    void enumerationDetectsMutant(
            String name, String file, String original, String mutated, Kind kind, Invariant invariant)
            throws IOException {
        var mutant = MutatedCore.of(new CoreMutant(name, file, original, mutated, invariant, 0));

        assertThat(mutant.call(HandoverEnumeration.class, "detects", kind.name(), invariant.name()))
                .isEqualTo(true);
    }

    private static Duration gapWithoutFault(Kind kind, Setup setup) {
        var run = new HandoverRun(kind, setup, Optional.empty(), PlantedBug.NONE, Trace.SILENT);
        run.run();
        return run.longestGap();
    }
}
