package io.incumbent.election.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.incumbent.election.protocol.Role;
import io.incumbent.election.protocol.Role.StepDownPhase;
import io.incumbent.election.simulation.LeaseModes.Mode;
import io.incumbent.election.simulation.SimulatedNetwork.Store;
import java.time.Duration;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** A store that stalls during a release delays the next leader by about the length of the stall, not by a TTL. */
@Tag("simulation")
@SuppressWarnings("NullAway.Init") // Each test calls start().
class LostReleaseTest {

    /** Long enough for the release of the term and of the lease to time out. */
    private static final Duration STALL = Duration.ofMillis(2_100);

    /** Shorter than the six seconds or more that are left of the TTL when the stall begins. */
    private static final Duration STALL_AND_ELECTION = Duration.ofMillis(5_500);

    private static final Duration AWAIT_SUCCESSOR = Duration.ofSeconds(6);
    private static final Duration FOREVER = Duration.ofHours(1);

    private Simulation simulation;
    private SimulatedInstance leader;
    private SimulatedInstance standby;

    @AfterEach
    void close() {
        simulation.close();
    }

    @ParameterizedTest
    @CsvSource({"REDIS, POSTGRESQL", "REDIS, REDIS", "POSTGRESQL, POSTGRESQL"})
    void formerLeaderRetriesAfterSwitchover(Mode mode, Store store) {
        start(mode);
        stepDown();

        stallDuringRelease(store, STALL);

        assertThat(happensWithin(STALL_AND_ELECTION, this::standbyIsLeader)).isTrue();
    }

    @ParameterizedTest
    @EnumSource
    void formerLeaderRetriesBeforeItExits(Store store) {
        start(Mode.REDIS);
        leader.handOver(AWAIT_SUCCESSOR);

        stallDuringRelease(store, STALL);

        assertThat(happensWithin(STALL_AND_ELECTION, () -> {
                    if (leader.hasShutDown() && !leader.crashed()) {
                        leader.crash(); // The process exits.
                    }
                    return standbyIsLeader();
                }))
                .isTrue();
    }

    @Test
    void candidateRetriesAfterAbandoningItsBid() {
        start(Mode.REDIS);
        stepDown();
        await(() -> standby.role() instanceof Role.Claiming);

        simulation.network().scheduleOutage(Store.POSTGRESQL, STALL);
        simulation.network().scheduleOutage(Store.REDIS, STALL.plusSeconds(1));

        // The candidate has just acquired the lease, which would block every bid for nine seconds.
        assertThat(happensWithin(
                        Duration.ofSeconds(8),
                        () -> simulation.checker().currentLeaderRecord().isPresent()))
                .isTrue();
    }

    @Test
    void shutdownWaitsNoLongerThanForSuccessor() {
        start(Mode.REDIS);
        long requestedAt = simulation.scheduler().now();
        leader.handOver(AWAIT_SUCCESSOR);

        stallDuringRelease(Store.POSTGRESQL, FOREVER);
        await(leader::hasShutDown);

        assertThat(Duration.ofNanos(simulation.scheduler().now() - requestedAt))
                .isCloseTo(AWAIT_SUCCESSOR, Duration.ofMillis(100));
    }

    @Test
    void shutdownDoesNotWaitToReleaseExpiredTerm() {
        start(Mode.REDIS);
        simulation.network().scheduleOutage(Store.POSTGRESQL, FOREVER);
        leader.handOver(FOREVER);

        await(() -> leader.role() instanceof Role.Stopped);

        assertThat(happensWithin(Duration.ofSeconds(2), leader::hasShutDown)).isTrue();
    }

    @Test
    void secondSignalEndsWait() {
        start(Mode.REDIS);
        leader.handOver(FOREVER);
        stallDuringRelease(Store.POSTGRESQL, FOREVER);
        assertThat(happensWithin(Duration.ofSeconds(4), leader::hasShutDown)).isFalse();

        leader.cancelWaits();

        assertThat(happensWithin(Duration.ofMillis(100), leader::hasShutDown)).isTrue();
    }

    @Test
    void instanceDoesNotBidUntilReleaseOfItsTermIsConfirmed() {
        start(Mode.REDIS);
        stepDown();
        stallDuringRelease(Store.POSTGRESQL, FOREVER);

        assertThat(happensWithin(Duration.ofMinutes(1), () -> leader.role() instanceof Role.Claiming))
                .isFalse();
    }

    @Test
    void unconfirmedReleaseOfTermDoesNotDelayReleaseOfLease() {
        start(Mode.REDIS);
        stepDown();
        stallDuringRelease(Store.POSTGRESQL, FOREVER);
        simulation.network().scheduleOutage(Store.REDIS, STALL);

        assertThat(happensWithin(STALL_AND_ELECTION, () -> standby.role() instanceof Role.Claiming))
                .isTrue();
    }

    @Test
    void standbyDoesNotWaitForReleasesOfFailedBids() {
        start(Mode.REDIS);
        simulation.network().scheduleOutage(Store.REDIS, FOREVER);
        await(() -> standby.role() instanceof Role.SteppingDown);

        standby.handOver(FOREVER);

        assertThat(happensWithin(Duration.ofSeconds(5), standby::hasShutDown)).isTrue();
    }

    private void start(Mode mode) {
        simulation = Simulation.settled(Setup.of(mode, 0, 0), 0, PlantedBug.NONE, Trace.SILENT);
        leader = simulation.instances().getFirst();
        standby = simulation.instances().getLast();
    }

    private void stepDown() {
        var term = leader.verifiedRecord().orElseThrow().term();
        simulation.operators().issueStepDown(term, Optional.empty(), Duration.ZERO);
    }

    private void stallDuringRelease(Store store, Duration duration) {
        await(() -> leader.role() instanceof Role.SteppingDown role && role.phase() == StepDownPhase.RELEASING_TERM);
        simulation.network().scheduleOutage(store, duration);
    }

    private boolean standbyIsLeader() {
        return standby.verifiedRecord().isPresent();
    }

    private void await(BooleanSupplier condition) {
        assertThat(happensWithin(Duration.ofMinutes(1), condition)).isTrue();
    }

    private boolean happensWithin(Duration limit, BooleanSupplier condition) {
        simulation.runUntil(simulation.scheduler().now() + limit.toNanos(), condition);
        return condition.getAsBoolean();
    }
}
