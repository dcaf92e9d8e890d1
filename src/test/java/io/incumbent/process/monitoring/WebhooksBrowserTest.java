package io.incumbent.process.monitoring;

import static io.incumbent.process.monitoring.BrowserScript.pageUrl;
import static org.assertj.core.api.Assertions.assertThat;

import io.incumbent.process.HttpReceiver;
import io.incumbent.process.InstanceCluster;
import io.incumbent.process.StoreProxies;
import io.incumbent.stores.NeedsProcesses;
import io.incumbent.stores.PostgresServer;
import io.incumbent.stores.RedisServer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests the webhook screens in a real browser. The assertions are in {@code src/test/web/webhooks.mjs}. */
@Tag("browser")
@NeedsProcesses
@Timeout(600)
class WebhooksBrowserTest {

    private static final String OPERATOR = "token-of-an-operator";
    private static final String GITHUB_SECRET = "secret-of-github";

    /** More dead letters than one step of a bulk operation changes. */
    private static final String SEED_DEAD_LETTERS = """
            WITH past AS (
                SELECT (lpad(to_hex((1000 * extract(epoch FROM at))::bigint), 12, '0')
                    || '7' || left(md5(n::text), 19))::uuid AS id, at, n
                  FROM generate_series(1, 1105) n, LATERAL (SELECT now() - n * interval '1 second') t (at)),
            stored AS (
                INSERT INTO signals (id, group_name, source, key, body_digest, body, received_at, received_by)
                SELECT id, 'orders', 'archive', 'old-' || n, sha256('{}'), '{}', at, 'web-0' FROM past)
            INSERT INTO deliveries (signal, group_name, source, status, finished_at)
            SELECT id, 'orders', 'archive', 'DEAD', at FROM past
            """;

    /** More completed signals than one step changes. They arrived a second apart, and completed an hour later. */
    private static final String SEED_COMPLETED = """
            WITH past AS (
                SELECT (lpad(to_hex((1000 * extract(epoch FROM at))::bigint), 12, '0')
                    || '7' || left(md5(n::text), 19))::uuid AS id, at, n
                  FROM generate_series(1, 1005) n,
                       LATERAL (SELECT date_trunc('second', now()) - (7200 + n) * interval '1 second') t (at)),
            stored AS (
                INSERT INTO signals (id, group_name, source, key, body_digest, body, received_at, received_by)
                SELECT id, 'orders', 'payments', 'payment-' || n, sha256('{}'), '{}', at, 'web-0' FROM past)
            INSERT INTO deliveries (signal, group_name, source, status, finished_at)
            SELECT id, 'orders', 'payments', 'COMPLETED', at + interval '1 hour' FROM past
            """;

    private final Set<String> attemptedBodies = ConcurrentHashMap.newKeySet();

    @Test
    void changesExactlyTheSignalsThatItShows(@TempDir Path directory) throws Exception {
        try (var postgres = PostgresServer.start();
                var redis = RedisServer.start();
                var proxies = new StoreProxies(postgres, postgres.url(), redis);
                var target = HttpReceiver.start();
                var partitionControl = HttpReceiver.start();
                var cluster = InstanceCluster.of(InstanceCluster.withOverrides(
                        InstanceCluster.stableEnvironment(postgres, postgres.url(), redis),
                        settings(directory, target)))) {
            target.respondWith(this::rejectFirstAttempt);
            partitionControl.respondWith(_ -> {
                proxies.postgres.setBlackhole(true);
                return HttpReceiver.Reply.status(200);
            });
            var instance = cluster.start(proxies.environment);
            cluster.awaitLeadership(instance);
            PostgresServer.execute(postgres.url(), SEED_DEAD_LETTERS);
            PostgresServer.execute(postgres.url(), SEED_COMPLETED);
            BrowserScript.run(
                    "webhooks.mjs",
                    List.of(pageUrl(instance), partitionControl.url().toString(), OPERATOR, GITHUB_SECRET));
            assertThat(cluster.rows("SELECT count(*) FROM deliveries WHERE status = 'DELETED'"))
                    .containsExactly("1110");
            assertThat(cluster.rows("SELECT signal_count FROM leadership_orders WHERE reason = 'obsolete'"))
                    .containsExactly("1105");
        }
    }

    /** Dead-letters a body that contains "reject" the first time, with an error text that is never the same. */
    private HttpReceiver.Reply rejectFirstAttempt(HttpReceiver.Request request) {
        return request.text().contains("reject") && attemptedBodies.add(request.text())
                ? new HttpReceiver.Reply.Status(410, Map.of(), "account closed, request " + UUID.randomUUID())
                : HttpReceiver.Reply.status(200);
    }

    private static Map<String, String> settings(Path directory, HttpReceiver target) throws Exception {
        var operators = Files.writeString(directory.resolve("operators"), OPERATOR);
        return Map.ofEntries(
                Map.entry("INCUMBENT_ELECTION_GROUP", "orders"),
                Map.entry("INCUMBENT_ACCESS_OPERATORS_FILE", operators.toString()),
                Map.entry("INCUMBENT_DISPATCH_AUTHENTICATION", "bearer"),
                Map.entry("INCUMBENT_DISPATCH_URL", target.url().toString()),
                Map.entry("INCUMBENT_SIGNALS_AUTHENTICATION", "none"),
                Map.entry("INCUMBENT_SOURCES_GITHUB_SCHEME", "github"),
                Map.entry("INCUMBENT_SOURCES_GITHUB_SECRET", GITHUB_SECRET),
                Map.entry("INCUMBENT_SOURCES_BUILDS_SCHEME", "github"),
                Map.entry("INCUMBENT_SOURCES_BUILDS_SECRET", GITHUB_SECRET),
                Map.entry("INCUMBENT_SOURCES_BUILDS_BODY", "json"),
                Map.entry("INCUMBENT_SOURCES_SHOP_BODY", "json"),
                Map.entry("INCUMBENT_SOURCES_BILLING_BODY", "json"),
                Map.entry("INCUMBENT_SOURCES_MAIL_BODY", "json"));
    }
}
