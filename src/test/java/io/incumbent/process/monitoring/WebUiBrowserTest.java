package io.incumbent.process.monitoring;

import static io.incumbent.process.monitoring.BrowserScript.pageUrl;

import io.incumbent.process.HttpReceiver;
import io.incumbent.process.InstanceCluster;
import io.incumbent.process.StoreProxies;
import io.incumbent.stores.NeedsProcesses;
import io.incumbent.stores.PostgresServer;
import io.incumbent.stores.RedisServer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests the web UI in a real browser. The assertions are in {@code src/test/web/page.mjs}, which calls back into this
 * test to create and heal network partitions.
 */
@Tag("browser")
@NeedsProcesses
@Timeout(600)
class WebUiBrowserTest {
    /**
     * An hour of completed deliveries, and an instance that was last seen yesterday. The deliveries extend two minutes
     * into the future, so that the traffic chart has not dropped to zero when the README screenshot is taken.
     * They finish after the test's timeout, so that the failures in the test never make the group degraded.
     */
    private static final String SEED_HISTORY = """
            WITH past AS (
                SELECT (lpad(to_hex((1000 * extract(epoch FROM at))::bigint), 12, '0')
                    || '7' || left(md5(m || ' ' || n), 19))::uuid AS id, at,
                       (ARRAY['github', 'stripe', 'stripe'])[1 + n % 3] AS source
                  FROM generate_series(-2, 59) m, generate_series(1, (50 + 14 * sin(m / 5.0) + 6 * sin(m))::int) n,
                       LATERAL (SELECT now() - m * interval '1 minute') t (at)),
            stored AS (
                INSERT INTO signals (id, group_name, source, key, body_digest, body, received_at, received_by)
                SELECT id, 'orders', source, 'evt_' || right(id::text, 12), sha256('{}'), '{}', at, 'web-0' FROM past)
            INSERT INTO deliveries (signal, group_name, source, status, finished_at)
            SELECT id, 'orders', source, 'COMPLETED', at + interval '10 minutes' FROM past;
            INSERT INTO instance_metadata (can_consent, instance, group_name, hostname, version, last_heartbeat_at)
            VALUES (false, 'web-0-0a1b2c3d', 'orders', 'web-0', '0.1.0', now() - interval '20 hours')
            """;

    @Test
    void displaysEachClusterStateCorrectly(@TempDir Path directory) throws Exception {
        var settings = Map.of(
                "INCUMBENT_ELECTION_GROUP",
                "orders",
                "INCUMBENT_ELECTION_CALL_TIMEOUT",
                "2s",
                "INCUMBENT_INSTANCE_HEARTBEAT_INTERVAL",
                "2s",
                "INCUMBENT_SIGNALS_AUTHENTICATION",
                "none",
                "INCUMBENT_DISPATCH_AUTHENTICATION",
                "bearer",
                "INCUMBENT_ACCESS_VIEWERS_FILE",
                Files.writeString(directory.resolve("viewers"), "token-of-a-viewer")
                        .toString(),
                "INCUMBENT_ACCESS_OPERATORS_FILE",
                Files.writeString(directory.resolve("operators"), "token-of-an-operator")
                        .toString());
        try (var postgres = PostgresServer.start();
                var redis = RedisServer.start();
                var proxies = new StoreProxies(postgres, postgres.url(), redis);
                var partitionControl = HttpReceiver.start();
                var cluster = InstanceCluster.of(InstanceCluster.withOverrides(
                        InstanceCluster.storeEnvironment(postgres, postgres.url(), redis), settings))) {
            partitionControl.respondWith(request -> {
                proxies.postgres.setBlackhole(request.text().equals("PostgreSQL"));
                proxies.redis.setBlackhole(request.text().equals("Redis"));
                return HttpReceiver.Reply.status(200);
            });
            // The script's own requests go to web-2, and must succeed even if a login or a query is slow.
            var longTimeouts = Map.of(
                    "INCUMBENT_DATABASE_URL", postgres.url() + "?" + InstanceCluster.LONG_LOGIN_TIMEOUTS,
                    "INCUMBENT_QUERY_TIMEOUT", "8s",
                    "INCUMBENT_FENCE_LIMIT", "6s");
            var overrides = Map.of("web-2", longTimeouts, "web-3", proxies.environment);
            var arguments = new ArrayList<>(List.of(partitionControl.url().toString()));
            for (var name : List.of("web-1", "web-2", "web-3", "<b>host</b>")) {
                var instance = cluster.start(InstanceCluster.withOverrides(
                        Map.of("INCUMBENT_ELECTION_HOSTNAME", name), overrides.getOrDefault(name, Map.of())));
                cluster.awaitLeader();
                arguments.add(pageUrl(instance) + " " + instance.pid());
            }
            PostgresServer.execute(postgres.url(), SEED_HISTORY);
            BrowserScript.run("page.mjs", arguments);
        }
    }
}
