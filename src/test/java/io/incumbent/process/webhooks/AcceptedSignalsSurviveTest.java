package io.incumbent.process.webhooks;

import static org.assertj.core.api.Assertions.assertThat;

import io.incumbent.Extended;
import io.incumbent.process.InstanceCluster;
import io.incumbent.process.PlannedSignal;
import io.incumbent.process.ReadinessBalancer;
import io.incumbent.process.SignalSenders;
import io.incumbent.process.UnreliableTarget;
import io.incumbent.stores.NeedsProcesses;
import io.incumbent.stores.PostgresServer;
import io.incumbent.stores.RedisServer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Verifies that accepted signals survive when every process, including PostgreSQL, is killed with SIGKILL immediately
 * after the senders receive their responses.
 */
@Timeout(200)
@NeedsProcesses
@Extended
class AcceptedSignalsSurviveTest {

    private static final int ACCEPTED_BEFORE_KILL = 300;
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    @Test
    void deliversAcceptedSignalsAfterAllProcessesAreKilled() throws Exception {
        // Configure PostgreSQL for asynchronous commits, which can be lost in a crash. Incumbent must override this
        // setting.
        var asyncCommitSettings =
                Map.of("fsync", "on", "full_page_writes", "on", "synchronous_commit", "off", "wal_writer_delay", "10s");
        try (var postgres = PostgresServer.start(asyncCommitSettings);
                var redis = RedisServer.start();
                var target = new UnreliableTarget()) {
            target.setDown(true);
            var stores = InstanceCluster.withOverrides(
                    InstanceCluster.FAST_TIMINGS,
                    InstanceCluster.storeEnvironment(postgres, postgres.newDatabase(), redis));
            var settings = Map.of(
                    "INCUMBENT_SIGNALS_AUTHENTICATION", "none",
                    "INCUMBENT_DISPATCH_AUTHENTICATION", "none",
                    "INCUMBENT_SIGNALS_STANDBY_POLICY", "retry",
                    "INCUMBENT_DISPATCH_URL", target.url(),
                    "INCUMBENT_DISPATCH_CLAIM_LEASE", "4s",
                    "INCUMBENT_DELIVERY_INITIAL_BACKOFF", "200ms",
                    "INCUMBENT_DELIVERY_MAX_BACKOFF", "1s");
            try (var cluster = InstanceCluster.of(InstanceCluster.withOverrides(stores, settings));
                    var balancer = new ReadinessBalancer(cluster)) {
                cluster.scaleAndAwaitLeader(1);
                var accepted = sendThenKillAllProcesses(cluster, balancer, postgres, redis);
                assertThat(accepted).hasSizeGreaterThanOrEqualTo(ACCEPTED_BEFORE_KILL);

                target.setDown(false);
                target.recover();
                postgres.startAgain();
                redis.startAgain();
                cluster.start();

                Awaitility.await("all accepted signals are delivered")
                        .atMost(TIMEOUT)
                        .pollInSameThread()
                        .untilAsserted(() -> assertThat(target.processed())
                                .as(cluster::logTails)
                                .containsAll(accepted));
                assertThat(target.effectCounts().values()).containsOnly(1);
            }
        }
    }

    /**
     * Sends signals, kills all processes once enough have been accepted, and returns the IDs of the accepted signals.
     */
    private static List<String> sendThenKillAllProcesses(
            InstanceCluster cluster, ReadinessBalancer balancer, PostgresServer postgres, RedisServer redis)
            throws InterruptedException {
        var acceptedCount = new AtomicInteger();
        var thresholdReached = new CountDownLatch(1);
        var senders =
                new SignalSenders(balancer, PlannedSignal.plan(1_000_000, 5), Duration.ofSeconds(1), false, false);
        senders.onAccepted(() -> {
            if (acceptedCount.incrementAndGet() == ACCEPTED_BEFORE_KILL) {
                thresholdReached.countDown();
            }
        });
        var senderThread = Thread.ofPlatform().start(senders::send);
        thresholdReached.await();
        cluster.instances().forEach(cluster::kill);
        postgres.crash();
        redis.stop();
        senders.stop();
        senderThread.join();
        var ids = new ArrayList<String>();
        senders.sendLogs().values().forEach(sendLog -> ids.addAll(sendLog.ids));
        return ids.stream().filter(Objects::nonNull).toList();
    }
}
