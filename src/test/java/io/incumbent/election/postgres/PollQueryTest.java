package io.incumbent.election.postgres;

import static org.assertj.core.api.Assertions.assertThat;

import io.incumbent.election.EndReason;
import io.incumbent.election.RecentFailures;
import io.incumbent.election.WorkKind;
import io.incumbent.election.eligibility.RideThroughReport;
import io.incumbent.election.postgres.LeadershipStoreFixture.Instance;
import io.incumbent.election.protocol.Event.Member;
import io.incumbent.election.store.Poll.Membership;
import io.incumbent.election.store.Poll.Peers;
import io.incumbent.election.store.Rank;
import io.incumbent.platform.config.Identities;
import io.incumbent.stores.NeedsServers;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Tests what an instance learns about the others. The simulation's {@code FakePeers} models the same rules. */
@NeedsServers
class PollQueryTest {

    private final LeadershipStoreFixture store = LeadershipStoreFixture.create();

    @Test
    void listsLiveEligibleStandbysWithTheirPriorities() {
        var reader = register("reader", -1);
        register("leader", 9).claimOrFail(1);
        List.of("high", "silent", "cordoned", "released").forEach(id -> register(id, 5));
        register("equal", -1);
        store.execute(
                "UPDATE instance_metadata SET last_heartbeat_at = now() - 2 * ttl WHERE instance = 'silent'",
                "UPDATE instance_metadata SET candidacy = 'cordoned' WHERE instance = 'cordoned'",
                "UPDATE instance_metadata SET priority = NULL WHERE instance = 'released'");

        assertThat(peers(reader).standbys())
                .isEqualTo(Map.of(
                        "high",
                        new Rank(5, RecentFailures.NONE, false),
                        "released",
                        new Rank(0, RecentFailures.NONE, false),
                        "equal",
                        new Rank(-1, RecentFailures.NONE, false)));
    }

    @Test
    void listsTheKindsOfWorkOfLiveInstances() {
        var reader = register("reader", 0);
        List.of("plain", "detached", "silent", "draining", "released").forEach(id -> register(id, 0));
        store.execute(
                "UPDATE instance_metadata SET work_kind = 'session' WHERE instance NOT IN ('reader', 'plain')",
                "UPDATE instance_metadata SET last_heartbeat_at = now() - 2 * ttl WHERE instance = 'silent'",
                "UPDATE instance_metadata SET candidacy = instance WHERE instance IN ('detached', 'draining')",
                "UPDATE instance_metadata SET work_kind = NULL WHERE instance = 'released'");

        assertThat(peers(reader).work().others())
                .isEqualTo(Map.of("plain", WorkKind.NONE, "detached", WorkKind.SESSION, "released", WorkKind.UNKNOWN));
        assertThat(peers(reader).standbys())
                .containsEntry("plain", new Rank(0, RecentFailures.NONE, true))
                .containsEntry("released", new Rank(0, RecentFailures.NONE, false));
    }

    @Test
    void reportsWhetherOtherStandbyIsLocked() {
        var reader = register("reader", 0);
        register("other", 0);
        assertThat(peers(reader).standbyIsLocked()).isFalse();

        store.execute("UPDATE instance_metadata SET failing_store = 'postgres', store_error = 'locked'");

        assertThat(peers(reader).standbyIsLocked()).isTrue();
    }

    @Test
    void newLeaderListsInstancesThatRanBeforeOutage() {
        register("former", 0).claimOrFail(1);
        List.of("cordoned", "long-gone", "long-stopped").forEach(id -> register(id, 0));
        store.advanceTime("1 hour");
        store.execute(
                "UPDATE instance_metadata SET last_heartbeat_at = now() - interval '1 hour'",
                "UPDATE instance_metadata SET last_heartbeat_at = '-infinity' WHERE instance = 'long-gone'",
                "UPDATE instance_metadata SET candidacy = 'draining' WHERE instance = 'long-stopped'",
                "UPDATE instance_metadata SET candidacy = 'cordoned' WHERE instance = 'cordoned'");
        var leader = register("leader", 0);
        leader.claimOrFail(1);
        register("crashed", 0);
        leader.releaseCrashed("crashed");

        assertThat(members(leader).orElseThrow())
                .map(it -> it.instance() + " " + it.stopped())
                .containsExactlyInAnyOrder("former false", "cordoned false", "crashed true");
    }

    @Test
    void memberChangesOnlyWithHeartbeat() {
        var leader = register("leader", 0);
        var standby = register("standby", 0);
        leader.claimOrFail(1);
        var before = members(leader);
        assertThat(members(leader)).isEqualTo(before);

        assertThat(members(standby)).isEmpty();
        assertThat(members(leader)).isNotEqualTo(before);
    }

    @Test
    void numberOfRedisReplicasOutlivesInstanceThatSawThem() {
        var first = register("first", 0);
        first.advertisement.setRideThrough(
                new RideThroughReport(true, Optional.empty(), Optional.empty(), false, 2), false);
        first.writeHeartbeat();
        var leader = register("leader", 0);
        store.execute("DELETE FROM instance_metadata WHERE instance = 'first'");
        leader.claimOrFail(1);

        assertThat(leader.poll(Set.of(), Optional.empty())
                        .membership()
                        .orElseThrow()
                        .redisReplicas())
                .isEqualTo(2);
    }

    @Test
    void predictsConsentOfEachMember() {
        var leader = register("leader", 0);
        leader.claimOrFail(1);
        for (var prospect : Membership.Prospect.values()) {
            var member = register(prospect.name(), 0);
            member.advertisement.setRideThrough(
                    new RideThroughReport(
                            prospect != Membership.Prospect.CANNOT_CONSENT,
                            Optional.empty(),
                            Optional.empty(),
                            false,
                            0),
                    false);
            member.writeHeartbeat();
        }
        store.execute(
                "UPDATE instance_metadata SET last_heartbeat_at = now() - 2 * heartbeat WHERE instance = 'SILENT'");

        assertThat(leader.poll(Set.of(), Optional.empty())
                        .membership()
                        .orElseThrow()
                        .prospects())
                .hasSameSizeAs(Membership.Prospect.values())
                .allSatisfy((instance, prospect) -> assertThat(prospect).hasToString(instance));
    }

    @Test
    void holderMayResumeUntilItReleasesOrBecomesUnhealthy() {
        var leader = register("leader", 0);
        var standby = register("standby", 0);
        leader.claimOrFail(1);
        store.advanceTime("1 hour");
        assertThat(peers(standby).holderMayResume()).isTrue();
        assertThat(peers(leader).holderMayResume()).isFalse();

        leader.setHealthy(false);
        leader.writeHeartbeat();
        assertThat(peers(standby).holderMayResume()).isFalse();
        leader.setHealthy(true);
        leader.release(1, EndReason.STEPPED_DOWN);
        assertThat(peers(standby).holderMayResume()).isFalse();
    }

    @Test
    void awaitsSuccessorUntilOneHasVerifiedItsTerm() {
        var leader = register("leader", 0);
        var standby = register("standby", 0);
        leader.claimOrFail(1);
        leader.release(1, EndReason.UNHEALTHY, Optional.of("standby"));
        store.execute("UPDATE leadership SET reservation = '59 s'");
        assertThat(peers(standby).reservedForSelf()).isTrue();
        assertThat(peers(leader).reservedForSelf()).isFalse();

        standby.claimOrFail(1);
        standby.release(1, EndReason.UNVERIFIED);
        assertThat(peers(leader).awaitingSuccessor()).isTrue();
        standby.claimOrFail(2);
        assertThat(peers(leader).awaitingSuccessor()).isFalse();
    }

    @Test
    void carriesHandoverMessagesInBothDirections() {
        var leader = register("leader", 0);
        var standby = register("standby", 0);
        leader.claimOrFail(1);
        leader.advertisement.setHandoverMessage(Optional.of("request"));
        standby.advertisement.setHandoverMessage(Optional.of("reply"));
        leader.writeHeartbeat();
        standby.writeHeartbeat();

        assertThat(peers(standby).handoverMessage()).contains("request");
        assertThat(peers(leader).handoverMessage()).isEmpty();
        assertThat(leader.poll(Set.of(), Optional.of("standby")).peers().handoverMessage())
                .contains("reply");
    }

    @Test
    void cooldownEndsWithRejectionOrReelection() {
        var leader = register("leader", 0);
        leader.claimOrFail(1);
        store.execute("INSERT INTO leadership_orders (group_name, action, ordered_by, term, stand_back, ordered_at)"
                + " SELECT group_name, 'step-down', 'test', term, '1 hour', now() - interval '1 hour' FROM leadership");
        var command = leader.readCommands().stepDowns().getFirst();
        assertThat(command.expired()).isTrue();
        assertThat(leader.poll(Set.of(command.commandId(), 0L), Optional.empty())
                        .commands()
                        .cooldown())
                .isZero();

        leader.release(1, EndReason.STEPPED_DOWN);
        assertThat(leader.readCommands().cooldown()).isPositive();
        leader.claimOrFail(2);
        assertThat(leader.readCommands().cooldown()).isZero();
    }

    private static Peers peers(Instance instance) {
        return instance.poll(Set.of(), Optional.empty()).peers();
    }

    private Instance register(String id, int priority) {
        var identity = Identities.registered(LeadershipStoreFixture.GROUP, id, "host", "1");
        var instance = new Instance(store.url, identity, Duration.ofMinutes(5), Duration.ofMinutes(30), priority);
        instance.register();
        return instance;
    }

    private static Optional<List<Member>> members(Instance reader) {
        return reader.poll(Set.of(), Optional.empty()).membership().map(Membership::members);
    }
}
