package io.incumbent.process.examples;

import static java.util.stream.Collectors.groupingBy;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.incumbent.process.InstanceCluster;
import io.incumbent.process.InstanceProcess;
import io.incumbent.stores.NeedsProcesses;
import io.incumbent.stores.Ports;
import io.incumbent.stores.PostgresServer;
import io.incumbent.stores.RedisServer;
import io.incumbent.targets.ReverseProxy;
import io.incumbent.targets.ReverseProxy.Kind;
import java.io.IOException;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.parallel.Isolated;

/**
 * Runs the whole recipe in docs/webhooks/tradingview.md, from the alert to the broker, while each of its parts fails.
 */
@Tag("programs")
@Timeout(600)
@NeedsProcesses
@Isolated("The load balancers keep their documented timeouts, so they drop responses if they get no CPU time")
class TradingViewOrdersTest {
    private static final int ALERTS = 200;
    private static final int TICKERS = 4;

    private final List<Integer> instancePorts = List.of(Ports.free(), Ports.free());
    private final List<Integer> enginePorts = List.of(Ports.free(), Ports.free());
    private final InstanceProcess[] instances = new InstanceProcess[2];
    private final List<String> expectedFills = new ArrayList<>();
    private final Map<Integer, Integer> firstResponses = new TreeMap<>();
    private int sent;

    @AutoClose
    private final PostgresServer postgres = PostgresServer.start();

    @AutoClose
    private final RedisServer redis = RedisServer.start();

    @AutoClose
    private final TradingViewSender sender = new TradingViewSender();

    @AutoClose
    private TradingExample example;

    @AutoClose
    private InstanceCluster cluster;

    @AutoClose
    private ReverseProxy nginx;

    @AutoClose
    private ReverseProxy haproxy;

    @BeforeEach
    void followRecipe() throws IOException {
        example = new TradingExample(postgres.newDatabase());
        nginx = ReverseProxy.forBufferingInstances(Kind.NGINX, instancePorts);
        haproxy = ReverseProxy.forBufferingInstances(Kind.HAPROXY, instancePorts);
        cluster = InstanceCluster.of(InstanceCluster.withOverrides(
                InstanceCluster.STALL_TOLERANT_TIMINGS,
                InstanceCluster.storeEnvironment(postgres, postgres.newDatabase(), redis)));
        startEngines();
        for (int i = 0; i < instances.length; i++) {
            startInstance(i);
            cluster.awaitLeader();
        }
    }

    @Test
    void fillsEachValidAlertOnceAndInOrder() throws IOException {
        rejectOrders();
        restartEnginesDuringOrder();
        // The first instance starts as the leader, so this covers both positions and both roles.
        freeze(instances[1]);
        freeze(instances[0]);
        freeze(instances[0]);
        killLeaderDuringOrder();
        restartInstancesInTurn();
        restartPostgresDuringOrder();
        int standby = 1 - leaderIndex();
        leaveEngineOfLeaderDown(standby);
        disconnectEngineOfLeaderFromBroker(standby);
        sendRounds((ALERTS - sent) / TICKERS);

        await().until(sender::isIdle);
        awaitFills("the last resend");
        cluster.awaitRows(
                "SELECT status, count(*) FROM deliveries GROUP BY status ORDER BY status",
                "COMPLETED " + (ALERTS - TICKERS),
                "DEAD " + TICKERS);
    }

    private void rejectOrders() throws IOException {
        sendRounds(3);
        sendRound(TradingExample.TOO_MANY_CONTRACTS);
        sendRounds(3);
        awaitFills("rejected orders");
    }

    private void restartEnginesDuringOrder() throws IOException {
        placeOrderWithoutResponse();
        example.killEngines();
        sendRounds(3);
        // With the default backoff, an alert would expire before this many attempts.
        cluster.awaitRows("SELECT count(*) FROM (SELECT FROM deliveries WHERE attempt >= 7 LIMIT 1) AS retried", "1");
        startEngines();
        awaitFills("an engine restart");
    }

    private void freeze(InstanceProcess instance) throws IOException {
        var role = cluster.awaitLeader() == instance ? "leader" : "standby";
        instance.pause();
        sendRounds(3);
        awaitFills("a frozen " + role);
        instance.resume();
        sendRounds(1);
    }

    private void killLeaderDuringOrder() throws IOException {
        int leader = leaderIndex();
        placeOrderWithoutResponse();
        cluster.kill(instances[leader]);
        sendRounds(3);
        awaitFills("a killed leader");
        startInstance(leader);
        cluster.awaitLeader();
    }

    private void restartInstancesInTurn() throws IOException {
        for (int i = 0; i < instances.length; i++) {
            instances[i].stop();
            sendRounds(4);
            instances[i].awaitExit();
            startInstance(i);
            sendRounds(3);
            cluster.scaleAndAwaitLeader(2);
        }
        awaitFills("a rolling restart");
    }

    private void restartPostgresDuringOrder() throws IOException {
        placeOrderWithoutResponse();
        postgres.stop();
        sendRound(sent);
        sendRound(sent);
        postgres.startAgain();
        sendRounds(1);
        awaitFills("a PostgreSQL restart");
    }

    private void leaveEngineOfLeaderDown(int standby) throws IOException {
        example.killEngines();
        example.startEngine(enginePorts.get(standby));
        sendRounds(2);
        awaitFills("the loss of the leader's engine");
    }

    /** Leadership must return to the instance whose engine has just failed. */
    private void disconnectEngineOfLeaderFromBroker(int leader) throws IOException {
        example.killEngines();
        example.startEngineWithoutBroker(enginePorts.get(leader));
        example.startEngine(enginePorts.get(1 - leader));
        sendRounds(1);
        awaitFills("the loss of the leader's connection to the broker");
        assertThat(cluster.log(instances[1 - leader]))
                .contains("gave up leadership because the application is unhealthy")
                .doesNotContain("will not be handed back");
    }

    /** Lets the broker fill an order while its engine keeps waiting, so that the delivery will be repeated. */
    private void placeOrderWithoutResponse() throws IOException {
        example.holdNextOrder();
        sendRounds(1);
        example.submit(example.awaitHeldOrder());
    }

    /** Waits for the signals instead of requiring HTTP 200, because a slow instance rightly causes HTTP 503. */
    private void sendRounds(int rounds) throws IOException {
        for (int i = 0; i < rounds; i++) {
            sendRound(sent + 1);
            cluster.awaitRows("SELECT count(*) FROM signals", String.valueOf(sent));
        }
    }

    /** Sends one alert per ticker, and waits for the first responses. The quantity identifies the round. */
    private void sendRound(int contracts) throws IOException {
        var action = sent / TICKERS % 2 == 0 ? "buy" : "sell";
        var responses = new ArrayList<CompletableFuture<Integer>>();
        for (int i = 0; i < TICKERS; i++) {
            var ticker = "T" + i;
            var url = URI.create("http://127.0.0.1:" + (i % 2 == 0 ? nginx : haproxy).port() + "/signals/tradingview");
            responses.add(sender.send(url, TradingViewRecipe.message(ticker, action, action, contracts, sent++)));
            if (contracts != TradingExample.TOO_MANY_CONTRACTS) {
                expectedFills.add(ticker + " " + action + " " + contracts);
            }
        }
        responses.forEach(response -> firstResponses.merge(response.join(), 1, Integer::sum));
    }

    private void awaitFills(String fault) {
        await("deliveries after " + fault)
                .untilAsserted(() -> assertThat(cluster.rows(
                                "SELECT signal, status FROM deliveries WHERE status NOT IN ('COMPLETED', 'DEAD')"))
                        .as(() -> example.logTail() + "\n" + cluster.logs())
                        .isEmpty());
        assertThat(byTicker(example.fills())).as("fills after " + fault).isEqualTo(byTicker(expectedFills));
        System.out.printf(
                "%tT after %s, the first responses were %s%n", System.currentTimeMillis(), fault, firstResponses);
        firstResponses.clear();
    }

    private static Map<String, List<String>> byTicker(List<String> fills) {
        return fills.stream().collect(groupingBy(fill -> fill.split(" ", 2)[0]));
    }

    private int leaderIndex() {
        return instancePorts.indexOf(cluster.awaitLeader().httpPort());
    }

    private void startInstance(int index) throws IOException {
        instances[index] = cluster.start(TradingViewRecipe.settings(enginePorts.get(index)), instancePorts.get(index));
    }

    private void startEngines() throws IOException {
        for (int port : enginePorts) {
            example.startEngine(port);
        }
    }
}
