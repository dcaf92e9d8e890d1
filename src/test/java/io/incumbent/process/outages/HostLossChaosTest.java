package io.incumbent.process.outages;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.incumbent.Extended;
import io.incumbent.NeedsRoot;
import io.incumbent.Slice;
import io.incumbent.process.InstanceCluster;
import io.incumbent.process.OutageSettings;
import io.incumbent.process.outages.HostLossChaos.Failover;
import io.incumbent.process.outages.OutageGroup.Work;
import io.incumbent.stores.NeedsProcesses;
import io.incumbent.stores.ProcessGroup;
import io.incumbent.stores.ZoneNetwork;
import io.incumbent.stores.ZoneStores;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import org.awaitility.core.ConditionTimeoutException;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/**
 * Verifies that a group fails over when the leader's host vanishes between two packets, while it stores and delivers
 * webhooks and its application makes fenced writes. Three instances with the default timings each have a zone, and the
 * stores have a fourth. {@code make chaos-run MODE=hosts} makes more cuts, and also enforces the documented time.
 */
@Timeout(value = 5, unit = TimeUnit.HOURS)
@NeedsProcesses
@NeedsRoot
@EnabledOnOs(OS.LINUX)
@Extended
class HostLossChaosTest {

    private static final int CUTS = Integer.getInteger("incumbent.chaos.cuts", 2);
    private static final long SEED = Long.getLong("incumbent.chaos.seed", Slice.of(100));
    private static final boolean POOLED = Boolean.getBoolean("incumbent.chaos.pooled");
    private static final boolean TIMED = Boolean.getBoolean("incumbent.chaos.timed");

    /** One renew interval, so that a cut can occur at any point between two renewals. */
    private static final int MAX_DELAY_MILLIS = 3_000;

    @BeforeAll
    static void requireNamespaces() throws Exception {
        assumeTrue(ZoneNetwork.isPermitted(), "requires permission to create network namespaces");
    }

    @Test
    void failsOverWithoutLosingWebhooks() throws Exception {
        try (var processes = ProcessGroup.named("incumbent-hosts").open()) {
            var network = new ZoneNetwork(processes, 4);
            network.throttle();
            try (var stores = new ZoneStores(processes, network, POOLED);
                    var webhooks = new ZoneWebhooks(stores.zone());
                    var group = new ZoneGroup(
                            processes, network.others(stores.zone()), Work.PROGRAM, settings(stores, webhooks));
                    var writers = new ZoneWriters(stores, group);
                    var observer = new FailoverObserver(stores.superuserUrl())) {
                try {
                    run(new HostLossChaos(network, group, webhooks, writers, observer));
                } catch (ConditionTimeoutException | AssertionError e) {
                    throw new AssertionError(e.getMessage() + "\n" + group.describe(), e);
                }
            }
        }
    }

    private static Map<String, String> settings(ZoneStores stores, ZoneWebhooks webhooks) {
        return OutageSettings.selectedOr(OutageSettings.RECOMMENDED)
                .addTo(InstanceCluster.withOverrides(stores.environment(), webhooks.environment()));
    }

    private static void run(HostLossChaos chaos) throws Exception {
        var prefix = "chaos postgresql=" + chaos.observer().serverVersion() + (POOLED ? "+pgbouncer" : "");
        var random = new SplittableRandom(SEED);
        var failovers = new ArrayList<Failover>();
        chaos.start(random);
        for (int cut = 1; cut <= CUTS; cut++) {
            var outcome = "FAILED";
            try {
                failovers.add(chaos.cutAfter(Duration.ofMillis(random.nextInt(MAX_DELAY_MILLIS))));
                outcome = failovers.getLast().toString();
            } finally {
                System.out.println(prefix + " cut=" + cut + " " + outcome);
            }
        }
        chaos.stopAndAudit();

        var late = failovers.stream().filter(Failover::isLate).toList();
        long stuck = failovers.stream()
                .filter(failover -> !failover.stuck().isEmpty())
                .count();
        long maxMillis = failovers.stream().mapToLong(Failover::millis).max().orElseThrow();
        System.out.println(prefix + " seed=" + SEED + " cuts=" + CUTS + " withStuckBackend=" + stuck + " late="
                + late.size() + " maxFailoverMs=" + maxMillis + " webhooks="
                + chaos.webhooks().acceptedCount() + " lost=0 "
                + chaos.writers().summary() + " violations=0");
        if (TIMED) {
            assertThat(late).as("failovers that exceeded the documented time").isEmpty();
        }
    }
}
