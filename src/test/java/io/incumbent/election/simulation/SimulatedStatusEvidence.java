package io.incumbent.election.simulation;

import static java.util.Objects.requireNonNull;

import io.incumbent.election.LeaderRecord;
import io.incumbent.election.LeadershipState;
import io.incumbent.election.LeadershipState.PublicRole;
import io.incumbent.election.eligibility.RideThroughReport;
import io.incumbent.election.history.GroupSnapshot;
import io.incumbent.election.history.GroupSnapshot.InstanceRow;
import io.incumbent.election.history.GroupSnapshot.RideThroughRow;
import io.incumbent.election.history.GroupSnapshot.TermRow;
import io.incumbent.election.history.WorkSnapshot;
import io.incumbent.election.protocol.Role;
import io.incumbent.election.simulation.SimulatedNetwork.Store;
import io.incumbent.election.status.Evidence;
import io.incumbent.election.store.StoreError;
import io.incumbent.platform.logging.OutageLog;
import io.incumbent.platform.time.Ticker;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Records the instance heartbeats in the simulated PostgreSQL, and collects the evidence for the group status. All
 * timestamps in the evidence are relative to {@link #NOW}, because the simulated clocks can overflow.
 */
final class SimulatedStatusEvidence {

    static final Instant NOW = Instant.EPOCH;

    private final Simulation simulation;
    private final FakeLeadershipStore store;
    private final Ticker clock;
    private final Map<String, Heartbeat> heartbeats = new LinkedHashMap<>();

    private final Map<String, StoreError> storeErrors = new HashMap<>();

    private record Heartbeat(SimulatedInstance instance, long databaseTime, long realTime) {}

    SimulatedStatusEvidence(Simulation simulation, FakeLeadershipStore store, Ticker clock) {
        this.simulation = simulation;
        this.store = store;
        this.clock = clock;
    }

    /** Has the same ratio to the simulated heartbeat interval, which is one TTL, as the default settings. */
    private static Duration staleAfter(SimulatedInstance instance) {
        return instance.timing().ttl().multipliedBy(3);
    }

    void recordHeartbeat(SimulatedInstance instance) {
        heartbeats.put(
                instance.toString(),
                new Heartbeat(instance, clock.nanos(), simulation.scheduler().now()));
    }

    void recordStoreError(SimulatedInstance instance) {
        storeErrors.compute(
                instance.toString(),
                (_, _) -> instance.eligibility().current().storeError().orElse(null));
    }

    /** Returns the real time at which the last heartbeat of an instance arrived. */
    long lastHeartbeatAt(SimulatedInstance instance) {
        return requireNonNull(heartbeats.get(instance.toString())).realTime();
    }

    SimulatedInstance instance(String id) {
        return requireNonNull(heartbeats.get(id)).instance();
    }

    /** Returns the evidence that an instance has, or that a process outside of the election has. */
    Evidence collect(Optional<SimulatedInstance> reporter) {
        boolean partitioned = reporter.filter(instance -> instance.isPartitionedFrom(Store.POSTGRESQL))
                .isPresent();
        return new Evidence(
                "group",
                NOW,
                reporter.map(SimulatedStatusEvidence::localState),
                partitioned ? Optional.empty() : Optional.of(snapshot()),
                List.of(),
                List.of(),
                partitioned
                        ? WorkSnapshot.NONE
                        : simulation.stores().workTables().snapshot(store.termRow(this::toInstant), this::toInstant),
                Optional.empty(),
                Optional.empty(),
                Optional.empty());
    }

    private GroupSnapshot snapshot() {
        var term = store.termRow(this::toInstant);
        return new GroupSnapshot(
                NOW,
                true,
                simulation.parameters().bug() == PlantedBug.STATUS_IGNORES_TERM_EXPIRY
                        ? term.map(SimulatedStatusEvidence::withoutExpiry)
                        : term,
                heartbeats.values().stream().map(this::instanceRow).toList());
    }

    private static TermRow withoutExpiry(TermRow row) {
        return new TermRow(
                row.term(),
                row.instance(),
                row.hostname(),
                row.electedAt(),
                row.renewedAt(),
                NOW.plus(Duration.ofDays(1)),
                Optional.empty(),
                row.releasedAt(),
                row.releaseReason(),
                row.pause(),
                row.waitsAfterPromotion());
    }

    private InstanceRow instanceRow(Heartbeat heartbeat) {
        var id = heartbeat.instance().toString();
        var timing = heartbeat.instance().timing();
        var bug = simulation.parameters().bug();
        var rideThrough = simulation.stores().peers().rideThroughOf(id);
        return new InstanceRow(
                id,
                Optional.empty(),
                "host",
                "1",
                Optional.empty(),
                NOW,
                toInstant(heartbeat.databaseTime()),
                staleAfter(heartbeat.instance()),
                store.candidacy(id),
                0,
                heartbeat.instance().advertisement().workKind(),
                false,
                store.termExpiredAt(id).map(this::toInstant),
                bug == PlantedBug.STATUS_WAITS_UNTIL_STALE ? Optional.empty() : Optional.of(timing.ttl()),
                Optional.of(timing.margin()),
                Optional.of(timing.renewInterval()),
                Optional.of(new RideThroughRow(
                        rideThrough.obstacle(),
                        rideThrough.warning(),
                        rideThrough.state().map(RideThroughReport.State::code))),
                Optional.ofNullable(storeErrors.get(id)));
    }

    private Instant toInstant(long databaseTime) {
        return NOW.plusNanos(databaseTime - clock.nanos());
    }

    private static LeadershipState localState(SimulatedInstance instance) {
        var own = instance.verifiedRecord();
        var notLeading = instance.role() instanceof Role.Leader ? PublicRole.UNVERIFIED : PublicRole.FOLLOWER;
        return new LeadershipState(
                "group",
                instance.toString(),
                own.isPresent() ? PublicRole.LEADER : notLeading,
                own.map(LeaderRecord::term),
                Duration.ZERO,
                own.or(() -> instance.role().knownLeader(instance.now())),
                0,
                Optional.empty(),
                new LeadershipState.Stores(
                        storeStatus(instance, instance.leaseStore()), storeStatus(instance, Store.POSTGRESQL)),
                Optional.empty(),
                false,
                true,
                Optional.empty(),
                instance.timing().worstCaseFailover(),
                false,
                false);
    }

    private static Optional<OutageLog.Status> storeStatus(SimulatedInstance instance, Store store) {
        return Optional.of(
                new OutageLog.Status(!instance.isPartitionedFrom(store), NOW, Optional.empty(), Optional.empty()));
    }
}
