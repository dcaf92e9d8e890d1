package io.incumbent.process.outages;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.SoftAssertions.assertSoftly;

import io.incumbent.platform.config.TestConfig;
import io.incumbent.process.InstanceProcess;
import io.incumbent.process.outages.ZoneFault.Kind;
import io.incumbent.process.outages.ZoneFault.Phase;
import io.incumbent.stores.Zone;
import io.incumbent.stores.ZoneNetwork;
import io.incumbent.stores.ZonePostgres;
import io.incumbent.stores.ZoneRedis;
import java.io.IOException;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** Injects {@link ZoneFault}s into groups that share replicated stores, and checks their work. */
record ZoneChaos(ZoneNetwork network, ZonePostgres postgres, ZoneRedis redis, List<ZoneGroup> groups) {

    static final Duration TTL = Duration.parse(TestConfig.DEFAULT.get("incumbent.election.ttl"));

    /**
     * The measurements of one fault.
     *
     * @param isolatedLeaders the number of groups that were working in the failed zone when its PostgreSQL stopped
     * @param resumedMillis for each group, the time from both stores being writable until the work resumed
     */
    record Result(Zone zone, long isolatedLeaders, Map<ZoneGroup, Long> resumedMillis) {}

    /** Starts the leaders in the first zone, and then the standbys. */
    void start() throws IOException {
        var first = network.zones().getFirst();
        startMembers(first);
        groups.forEach(group -> group.awaitStep(List.of(first), Instant.EPOCH));
        for (var zone : network.others(first)) {
            startMembers(zone);
        }
    }

    Result inject(ZoneFault fault) throws IOException, InterruptedException, SQLException {
        var zone = arrange(fault);
        var survivors = network.others(zone);

        network.partition(zone);
        var postgresWritable = Instant.now();
        var redisWritable = CompletableFuture.runAsync(() -> redis.awaitWritable(survivors), Thread::startVirtualThread)
                .thenApply(_ -> Instant.now());
        if (fault.kind() == Kind.LOSS) {
            members(zone).forEach(WorkHost::powerOff);
            redis.kill(zone);
            postgres.crash(zone);
        }
        restart(fault, Phase.ONSET, zone);
        long isolatedLeaders = 0;
        if (fault.postgres() == ZoneFault.FAILING) {
            isolatedLeaders = fault.kind() == Kind.PARTITION ? runIsolated(fault, zone) : 0;
            failOverPostgres(fault, zone);
            postgresWritable = Instant.now();
        }
        var resumed = assertResumes(survivors, Collections.max(List.of(postgresWritable, redisWritable.join())));

        if (!fault.restartsIn(Phase.FAILED_OVER).isEmpty()) {
            var began = Instant.now();
            restart(fault, Phase.FAILED_OVER, zone);
            assertResumes(survivors, began);
        }
        heal(fault, zone);
        return new Result(zone, isolatedLeaders, resumed);
    }

    /** Places PostgreSQL and the leaders relative to the current Redis primary, and returns the zone that will fail. */
    private Zone arrange(ZoneFault fault) throws IOException, SQLException {
        var zone = network.after(redis.awaitHealthy(), -fault.redis());
        redis.prefer(network.after(zone, 1));
        postgres.place(network.after(zone, fault.postgres()), network.after(zone, fault.replica()));
        var leader = network.after(zone, fault.leader());
        for (var group : groups) {
            group.awaitComplete();
            group.moveLeader(leader);
        }
        for (var group : groups) {
            group.awaitComplete();
            group.awaitRideThroughAvailable(leader);
            group.awaitStep(network.zones(), Instant.now());
        }
        postgres.awaitReplication();
        return zone;
    }

    /** Lets the partitioned PostgreSQL primary run, and returns the number of groups that then work in its zone. */
    private long runIsolated(ZoneFault fault, Zone zone) throws IOException, InterruptedException {
        if (!fault.restartsIn(Phase.ISOLATION).isEmpty()) {
            redis.awaitReplicationTimeout(zone);
            restart(fault, Phase.ISOLATION, zone);
        }
        Thread.sleep(fault.isolation());
        return groups.stream().filter(group -> group.isWorking(zone)).count();
    }

    private void failOverPostgres(ZoneFault fault, Zone zone) throws IOException, InterruptedException {
        postgres.crash(zone);
        var stopped = Instant.now();
        restart(fault, Phase.OUTAGE, zone);
        sleepUntil(stopped.plus(fault.outage()));
        postgres.promoteReplica();
    }

    private static void sleepUntil(Instant end) throws InterruptedException {
        Thread.sleep(Duration.between(Instant.now(), end));
    }

    private void restart(ZoneFault fault, Phase phase, Zone failedZone) throws IOException {
        for (var restart : fault.restartsIn(phase)) {
            var members = members(network.after(failedZone, restart.position()));
            members.stream()
                    .map(WorkHost::instance)
                    .forEach(restart.graceful() ? InstanceProcess::stop : InstanceProcess::kill);
            for (var member : members) {
                member.instance().awaitExit();
                member.start();
            }
            members.forEach(WorkHost::awaitStarted);
        }
    }

    private Map<ZoneGroup, Long> assertResumes(List<Zone> zones, Instant since) {
        var resumed = new LinkedHashMap<ZoneGroup, Long>();
        groups.forEach(
                group -> resumed.put(group, group.awaitResumption(zones, since).toMillis()));
        audit();
        resumed.forEach((group, millis) -> assertThat(millis)
                .as(() -> "milliseconds from " + since + " until the work resumed in " + group.describe())
                .isLessThan(TTL.multipliedBy(3).toMillis()));
        return resumed;
    }

    /** Brings the zone back, except for a stopped PostgreSQL server. The next fault builds a new replica. */
    private void heal(ZoneFault fault, Zone zone) throws IOException {
        network.heal(zone);
        if (fault.kind() == Kind.LOSS) {
            redis.startAgain(zone);
            startMembers(zone);
        }
        groups.forEach(ZoneGroup::awaitComplete);
        auditAndClearWorkLogs();
    }

    private void audit() {
        assertSoftly(softly -> groups.forEach(group -> {
            var violations = group.violations();
            violations.forEach(violation -> System.out.println("chaos violation: " + group + ": " + violation));
            softly.assertThat(violations).as(group::describe).isEmpty();
        }));
    }

    private void auditAndClearWorkLogs() throws IOException {
        audit();
        for (var group : groups) {
            group.clearWorkLogs();
        }
    }

    private void startMembers(Zone zone) throws IOException {
        for (var member : members(zone)) {
            member.start();
        }
    }

    private List<WorkHost> members(Zone zone) {
        return groups.stream().map(group -> group.member(zone)).toList();
    }
}
