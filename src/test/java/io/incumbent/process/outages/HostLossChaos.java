package io.incumbent.process.outages;

import static org.assertj.core.api.Assertions.assertThat;

import io.incumbent.process.InstanceCluster;
import io.incumbent.process.outages.FailoverObserver.Leader;
import io.incumbent.stores.Zone;
import io.incumbent.stores.ZoneNetwork;
import java.io.IOException;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.awaitility.core.ConditionFactory;

/** Cuts the leader's host off from the network under traffic, and checks that the other hosts take over. */
record HostLossChaos(
        ZoneNetwork network, ZoneGroup group, ZoneWebhooks webhooks, ZoneWriters writers, FailoverObserver observer) {

    /** The documented time from a crash to the next term. */
    static final long LIMIT_MILLIS = ZoneChaos.TTL.plusMillis(500).toMillis();

    /** A failover or a delivery that takes this long is blocked, and not merely slow. */
    private static final Duration BLOCKED = ZoneChaos.TTL.multipliedBy(3);

    /**
     * The measurements of one cut.
     *
     * @param before the leader immediately after the cut
     * @param after the leader in the next term
     * @param stuck the backends that the cut left waiting, each as it was last seen before the failover
     * @param deliveredAt when the traffic had resumed, and every earlier webhook had been delivered
     */
    record Failover(Leader before, Leader after, List<String> stuck, Instant deliveredAt) {

        long millis() {
            return Duration.between(before.readAt(), after.electedAt()).toMillis();
        }

        /** This can exceed the limit without a defect, if the cut interrupted a later renewal between the stores. */
        long sinceRenewalMillis() {
            return Duration.between(before.renewedAt(), after.electedAt()).toMillis();
        }

        boolean isLate() {
            return millis() > LIMIT_MILLIS;
        }

        @Override
        public String toString() {
            return "host=%s term=%s failoverMs=%s sinceRenewalMs=%s limitMs=%s deliveredMs=%s stuck=%s %s"
                    .formatted(
                            before.hostname(),
                            before.term(),
                            millis(),
                            sinceRenewalMillis(),
                            LIMIT_MILLIS,
                            Duration.between(before.readAt(), deliveredAt).toMillis(),
                            stuck,
                            isLate() ? "LATE" : "ok");
        }
    }

    void start(SplittableRandom random) throws IOException {
        for (var member : group.members()) {
            member.start();
        }
        group.awaitComplete();
        webhooks.start(group, random.split());
        writers.start(random.split());
        awaitTraffic(InstanceCluster.START_TIMEOUT);
    }

    /** The host returns only after the traffic has resumed, because its first packets would release its locks. */
    Failover cutAfter(Duration delay) throws IOException, InterruptedException, SQLException {
        group.awaitComplete();
        Thread.sleep(delay);
        var zone = zoneOf(observer.leader());
        network.partition(zone);
        var before = observer.leader();
        if (!zoneOf(before).equals(zone)) {
            network.heal(zone); // Leadership has just moved, which can happen on a stalled machine.
            return cutAfter(delay);
        }
        var stuck = awaitFailover(before);
        var after = observer.leader();
        awaitTraffic(BLOCKED);
        var failover = new Failover(before, after, stuck, observer.leader().readAt());
        network.heal(zone);
        return failover;
    }

    private Zone zoneOf(Leader leader) {
        return network.zones().stream()
                .filter(zone -> zone.toString().equals(leader.hostname()))
                .findFirst()
                .orElseThrow();
    }

    /** Waits for the next term, and returns the backends that were stuck in the meantime. */
    private List<String> awaitFailover(Leader before) {
        var stuck = new TreeMap<Integer, String>();
        eventually("the failover").atMost(BLOCKED).untilAsserted(() -> {
            stuck.putAll(observer.stuckBackends(before.readAt()));
            assertThat(observer.leader().term())
                    .withFailMessage("the failover from %s is blocked: stuck=%s", before.hostname(), stuck.values())
                    .isGreaterThan(before.term());
        });
        return List.copyOf(stuck.values());
    }

    /** Waits for a fenced write in the current term, and for the delivery of all earlier webhooks and one more. */
    private void awaitTraffic(Duration timeout) {
        int count = webhooks.acceptedCount() + 1;
        eventually("the traffic flows").atMost(timeout).untilAsserted(() -> {
            writers.assertCommittedIn(observer.leader().term());
            webhooks.assertDelivered(count);
        });
    }

    void stopAndAudit() {
        webhooks.stopSending();
        group.awaitComplete();
        eventually("the queue drains").untilAsserted(() -> webhooks.assertDelivered(webhooks.acceptedCount()));
        writers.assertTermOrder();
        assertThat(group.violations()).isEmpty();
    }

    private static ConditionFactory eventually(String condition) {
        return ZoneGroup.eventually(condition).pollInterval(Duration.ofMillis(250));
    }
}
