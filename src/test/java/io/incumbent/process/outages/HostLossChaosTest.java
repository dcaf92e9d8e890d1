package io.incumbent.process.outages;

import static org.assertj.core.api.Assertions.assertThat;

import io.incumbent.Extended;
import io.incumbent.NeedsRoot;
import io.incumbent.Slice;
import io.incumbent.process.Faults;
import io.incumbent.process.InstanceCluster;
import io.incumbent.process.OutageSettings;
import io.incumbent.process.outages.HostLossChaos.Failover;
import io.incumbent.process.outages.WorkHost.Work;
import io.incumbent.stores.NeedsProcesses;
import io.incumbent.stores.ProcessGroup;
import io.incumbent.stores.ZoneNetwork;
import io.incumbent.stores.ZoneStores;
import java.time.Duration;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import org.awaitility.core.ConditionTimeoutException;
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
        var prefix = "postgresql=" + chaos.observer().serverVersion() + (POOLED ? "+pgbouncer" : "");
        var random = new SplittableRandom(SEED);
        chaos.start(random);
        var delays = random.ints(CUTS, 0, MAX_DELAY_MILLIS)
                .mapToObj(Duration::ofMillis)
                .toList();
        var failovers = Faults.injectAll(prefix + " cut", delays, (_, delay) -> chaos.cutAfter(delay));
        chaos.stopAndAudit();

        var late = failovers.stream().filter(Failover::isLate).toList();
        long stuck = failovers.stream()
                .filter(failover -> !failover.stuck().isEmpty())
                .count();
        long maxMillis = failovers.stream().mapToLong(Failover::millis).max().orElseThrow();
        System.out.println(
                "chaos " + prefix + " seed=" + SEED + " cuts=" + CUTS + " withStuckBackend=" + stuck + " late="
                        + late.size() + " maxFailoverMs=" + maxMillis + " webhooks="
                        + chaos.webhooks().acceptedCount() + " lost=0 "
                        + chaos.writers().summary() + " violations=0");
        if (TIMED) {
            assertThat(late).as("failovers that exceeded the documented time").isEmpty();
        }
    }
}
