package io.incumbent.process.outages;

import static org.assertj.core.api.Assertions.assertThat;

import io.incumbent.process.OutageSettings;
import io.incumbent.process.outages.WorkHost.Work;
import io.incumbent.stores.PostgresServer;
import io.incumbent.stores.ProcessGroup;
import io.incumbent.stores.Zone;
import io.incumbent.stores.ZoneNetwork;
import io.incumbent.stores.ZonePatroni;
import io.incumbent.stores.ZoneRedis;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;

/** Partitions the zone with both primaries, while several election groups share the stores. */
final class PatroniPartition implements AutoCloseable {

    /** A group, and the zone in which its leader is when the partition begins. */
    private record Placement(ZoneGroup group, Zone leader) {}

    private final ProcessGroup processes;
    private final ZoneNetwork network;
    private final ZonePatroni patroni;
    private final ZoneRedis redis;
    private final Zone isolated;
    private final List<Zone> replicaZones;
    private final List<Zone> earlyZones;
    private final List<Placement> placements = new ArrayList<>();
    private Instant began = Instant.now();

    /** Starts the stores in three zones. Two more zones hold only instances, and lose contact before the others. */
    PatroniPartition(ProcessGroup processes) throws IOException {
        this.processes = processes;
        network = new ZoneNetwork(processes, 5);
        var storeZones = network.zones().subList(0, 3);
        isolated = storeZones.getFirst();
        replicaZones = storeZones.subList(1, 3);
        earlyZones = network.zones().subList(3, 5);
        patroni = new ZonePatroni(processes, storeZones);
        redis = new ZoneRedis(processes, storeZones, ZoneRedis.Timings.DEFAULT);
    }

    /** Starts a group with one instance in the zone of the primaries, and two outside it. */
    void startGroup(boolean leaderInside, OutageSettings outage, Duration ttl) throws IOException {
        // A partitioned primary runs for about 20 seconds. For a standby to be elected there, a longer TTL must have
        // begun to run out before the partition.
        var outside = leaderInside || ttl.toSeconds() < 20 ? replicaZones : earlyZones;
        var zones = List.of(isolated, outside.getFirst(), outside.getLast());
        var name = (leaderInside ? "inside-" : "outside-")
                + (outage.ridesThroughPostgres() ? "ride-through-" : "step-down-")
                + ttl.toSeconds() + "s";
        var settings = new HashMap<>(redis.unrestrictedEnvironment());
        settings.put("INCUMBENT_DATABASE_URL", patroni.url());
        settings.put("INCUMBENT_DATABASE_USERNAME", PostgresServer.USER);
        settings.put("INCUMBENT_ELECTION_TTL", ttl.toString());
        // With this stop timeout, a program works until its leadership expires, which is the worst case.
        var group = new ZoneGroup(name, processes, zones, Work.PROGRAM, outage.addTo(settings), ttl);
        var leader = leaderInside ? isolated : outside.getFirst();
        placements.add(new Placement(group, leader));

        group.member(leader).start();
        group.awaitStep(List.of(leader), Instant.EPOCH);
        for (var member : group.members()) {
            if (!member.zone().equals(leader)) {
                member.start();
            }
        }
        group.awaitComplete();
        if (outage.ridesThroughPostgres()) {
            group.awaitRideThroughAvailable(leader);
        }
    }

    /** Waits until every server and Sentinel takes part, and both primaries are in the zone that will be cut off. */
    void awaitStores() {
        assertThat(redis.awaitHealthy()).as("the zone of the Redis primary").isEqualTo(isolated);
        assertThat(patroni.awaitReplication())
                .as("the zone of the PostgreSQL primary")
                .isEqualTo(isolated);
    }

    /** Cuts the zone off, and returns when both stores have failed over and all work has moved to a healthy zone. */
    void partition() throws IOException {
        // The load of the startup may have cost a leader its term.
        placements.forEach(placement -> placement.group().moveLeader(placement.leader()));
        groups().forEach(ZoneGroup::awaitComplete);
        awaitStores();

        // Patroni's renewals are 10 seconds apart, so a TTL of 30 seconds has at most 10 left when the zone is cut off.
        patroni.awaitLockRenewal();
        var arranged = Instant.now();
        for (var zone : earlyZones) {
            network.partition(zone);
        }
        patroni.awaitLockRenewal();
        patroni.awaitLockRenewal();
        began = Instant.now();
        network.partition(isolated);
        for (var zone : earlyZones) {
            network.heal(zone);
        }

        var failover = patroni.awaitFailover();
        redis.awaitWritable(replicaZones);
        System.out.println("chaos demotedMs=" + millisUntil(failover.demoted()) + " byWatchdog=" + failover.byWatchdog()
                + " promotedMs=" + millisUntil(failover.promoted()) + " bothWritableMs=" + millisUntil(Instant.now()));
        placements.forEach(placement -> assertWorkedInIsolation(placement, arranged));
        groups().forEach(group -> awaitWorkInHealthyZone(group, failover.promoted()));
    }

    /** A group whose isolated instance never led without the replicas would pass every check. */
    private void assertWorkedInIsolation(Placement placement, Instant arranged) {
        var group = placement.group();
        group.awaitStep(List.of(isolated), began);
        var firstStep = group.awaitStep(List.of(isolated), arranged);
        assertThat(firstStep.isBefore(began))
                .as(() -> "whether " + isolated + " was the leader before the partition, in " + group.describe())
                .isEqualTo(placement.leader().equals(isolated));
    }

    /** Reconnects the zone, and returns when its servers are replicas and its instances are standbys. */
    void heal() throws IOException {
        network.heal(isolated);
        assertThat(redis.awaitHealthy()).as("the zone of the Redis primary").isIn(replicaZones);
        patroni.awaitReplication();
        groups().forEach(ZoneGroup::awaitComplete);
        var returned = Instant.now();
        System.out.println("chaos returnedMs=" + millisUntil(returned));
        groups().forEach(group -> awaitWorkInHealthyZone(group, returned));
    }

    private void awaitWorkInHealthyZone(ZoneGroup group, Instant after) {
        var healthy = group.members().stream()
                .map(WorkHost::zone)
                .filter(zone -> !zone.equals(isolated))
                .toList();
        group.awaitStep(healthy, after);
        // Reconnecting the zone any earlier would cut an overlap short.
        group.awaitIdle(isolated);
    }

    List<ZoneGroup> groups() {
        return placements.stream().map(Placement::group).toList();
    }

    /** Returns the runs of a group's program so far, with times relative to the beginning of the partition. */
    ProgramTimeline timeline(ZoneGroup group) {
        return ProgramTimeline.of(
                group.members().stream().map(WorkHost::workLog).toList(), began);
    }

    private long millisUntil(Instant time) {
        return Duration.between(began, time).toMillis();
    }

    @Override
    public void close() throws IOException {
        for (var group : groups()) {
            group.close();
        }
        redis.close();
        patroni.close();
    }
}
