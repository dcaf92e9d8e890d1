package io.incumbent.process.examples;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.incumbent.process.HttpReceiver;
import io.incumbent.process.InstanceCluster;
import io.incumbent.process.InstanceProcess;
import io.incumbent.stores.NeedsProcesses;
import io.incumbent.stores.PostgresServer;
import io.incumbent.stores.RedisServer;
import io.incumbent.targets.ReverseProxy;
import io.incumbent.targets.ReverseProxy.Kind;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.net.URI;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.parallel.Isolated;

/**
 * Runs the recipe in docs/webhooks/tradingview.md on two instances, behind each documented load balancer configuration.
 */
@Tag("programs")
@Timeout(300)
@NeedsProcesses
@Isolated("The load balancers keep their documented timeouts, so they drop responses if they get no CPU time")
class TradingViewTest {
    private static final int ALERTS = 200;
    private static final Pattern ALERT_NAME = Pattern.compile("\"(alert \\d+ via \\d+)\"}");

    @AutoClose
    private final PostgresServer postgres = PostgresServer.start();

    @AutoClose
    private final RedisServer redis = RedisServer.start();

    @AutoClose
    private final HttpReceiver engine = HttpReceiver.start();

    @AutoClose
    private final TradingViewSender sender = new TradingViewSender();

    private InstanceCluster cluster;
    private List<InstanceProcess> instances;

    @BeforeEach
    void startInstances() throws IOException {
        engine.respondWith(_ -> HttpReceiver.Reply.status(200));
        var settings = new HashMap<>(InstanceCluster.STALL_TOLERANT_TIMINGS);
        settings.putAll(InstanceCluster.storeEnvironment(postgres, postgres.newDatabase(), redis));
        settings.putAll(TradingViewRecipe.settings(engine.port()));
        // The documented route to all instances uses this source as its example.
        settings.put("INCUMBENT_SOURCES_GITHUB_SCHEME", "tradingview");
        settings.put("INCUMBENT_SOURCES_GITHUB_SECRET", TradingViewRecipe.SECRET);
        cluster = InstanceCluster.of(settings);
        var leader = cluster.scaleAndAwaitLeader(2);
        cluster.awaitStandbys(1);
        instances = List.of(leader, cluster.others(leader).getFirst());
    }

    @AfterEach
    void stopInstances() throws IOException {
        cluster.close();
    }

    @Test
    void deliversOrdersOfOneSecondOnceAndInOrderFromTwoBuffers() throws IOException {
        var ports = instances.stream().map(InstanceProcess::httpPort).toList();
        var actions = List.of("buy", "buy", "sell", "sell", "buy", "sell");
        try (var nginx = ReverseProxy.forBufferingInstances(Kind.NGINX, ports)) {
            postgres.stop();
            int position = 0;
            for (int i = 0; i < actions.size(); i++) {
                position += actions.get(i).equals("buy") ? 1 : -1;
                // The last two orders repeat earlier ones from the same position, so they need other order IDs.
                var message = TradingViewRecipe.message("AAPL", actions.get(i) + i / 4, actions.get(i), 1, position);
                var url = url(i % 2 == 0 ? nginx.port() : ports.getLast(), "tradingview");
                assertThat(sender.send(url, message).join()).isEqualTo(503);
            }
            postgres.startAgain();
            awaitEverythingStored();
        }

        cluster.awaitRows("SELECT status, count(*) FROM deliveries GROUP BY status", "COMPLETED 6");
        assertThat(cluster.rows("SELECT key FROM signals")).allMatch(key -> key.startsWith("2026-"));
        assertThat(engine.requests().stream()
                        .map(request -> request.text())
                        .filter(body -> !body.isEmpty()) // Health checks have no body.
                        .distinct())
                .map(body -> new JsonObject(body).getString("action"))
                .isEqualTo(actions);
    }

    @Test
    void eachAlertWithoutEventIdThatReachesAnInstanceBecomesOneSignal() throws IOException {
        try (var first = new TrafficTap(instances.getFirst().httpPort());
                var second = new TrafficTap(instances.getLast().httpPort())) {
            var ports = List.of(first.port(), second.port());
            try (var leaderOnly = ReverseProxy.forInstances(Kind.HAPROXY, ports);
                    var nginx = ReverseProxy.forInstances(Kind.NGINX, ports);
                    var allInstances = ReverseProxy.forStoringInstances(ports);
                    var bufferedHaproxy = ReverseProxy.forAlertsWithoutEventId(Kind.HAPROXY, ports);
                    var bufferedNginx = ReverseProxy.forAlertsWithoutEventId(Kind.NGINX, ports)) {
                var urls = List.of(
                        url(bufferedHaproxy.port(), "tradingview"),
                        url(bufferedNginx.port(), "tradingview"),
                        url(leaderOnly.port(), "tradingview"),
                        url(nginx.port(), "tradingview"),
                        url(allInstances.port(), "github"));
                sendDuringFaults(urls);
                awaitEverythingStored();
            }

            var reached = Stream.concat(first.forwarded(), second.forwarded())
                    .flatMap(text -> ALERT_NAME.matcher(text).results().map(match -> match.group(1)))
                    .collect(Collectors.toSet());
            System.out.printf("%d alerts reached an instance, with %d resends%n", reached.size(), sender.resends());
            assertThat(sender.resends()).isGreaterThan(ALERTS);
            assertThat(reached)
                    .as("alerts on the routes to the buffer")
                    .filteredOn(name -> name.matches(".* [01]"))
                    .hasSize(2 * ALERTS);
            assertThat(cluster.rows("SELECT convert_from(body, 'UTF8')::json ->> 'name' FROM signals"))
                    .doesNotHaveDuplicates()
                    .containsExactlyInAnyOrderElementsOf(reached);
            assertThat(cluster.rows("SELECT key FROM signal_requests WHERE confirmed"))
                    .isNotEmpty();
        }
    }

    /** Sends an alert to each URL every 150 ms. Meanwhile, commits stall twice, and PostgreSQL restarts twice. */
    private void sendDuringFaults(List<URI> urls) {
        var sent = new AtomicInteger();
        Runnable sendNext = () -> {
            for (int route = 0; route < urls.size() && sent.get() < ALERTS; route++) {
                var name = "alert %d via %d".formatted(sent.get(), route);
                var _ = sender.send(
                        urls.get(route),
                        JsonObject.of("secret", TradingViewRecipe.SECRET, "ticker", "T" + route, "name", name)
                                .encode());
            }
            sent.incrementAndGet();
        };
        var faults = new TreeMap<Integer, Runnable>(Map.of(
                10, () -> requireReplica("missing"),
                40, () -> requireReplica(""),
                50, postgres::stop,
                130, postgres::startAgain,
                150, () -> requireReplica("missing"),
                180, () -> requireReplica(""),
                190, postgres::restart));
        try (var timer = Executors.newSingleThreadScheduledExecutor()) {
            var _ = timer.scheduleWithFixedDelay(sendNext, 0, 150, TimeUnit.MILLISECONDS);
            faults.forEach((alert, fault) -> {
                await().until(() -> sent.get() >= alert);
                fault.run();
            });
            await().until(() -> sent.get() >= ALERTS);
        }
    }

    private void requireReplica(String name) {
        PostgresServer.execute(
                postgres.url(),
                "ALTER SYSTEM SET synchronous_standby_names = '" + name + "'",
                "SELECT pg_reload_conf()");
    }

    private void awaitEverythingStored() {
        await().until(sender::isIdle);
        for (var instance : instances) {
            await().until(() -> cluster.metric(instance, "incumbent_signals_waiting", "") == 0
                    && cluster.metric(instance, "incumbent_signals_buffered", "") == 0);
        }
    }

    private static URI url(int port, String source) {
        return URI.create("http://127.0.0.1:" + port + "/signals/" + source);
    }
}
