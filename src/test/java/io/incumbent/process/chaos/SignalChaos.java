package io.incumbent.process.chaos;

import static io.incumbent.api.http.Requests.at;
import static io.restassured.RestAssured.given;
import static java.util.stream.Collectors.counting;
import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.toSet;
import static org.assertj.core.api.Assertions.assertThat;

import io.incumbent.platform.auth.TokenLine;
import io.incumbent.process.DeliveryAudit;
import io.incumbent.process.FaultInjector;
import io.incumbent.process.FaultInjector.InstanceFault;
import io.incumbent.process.InstanceCluster;
import io.incumbent.process.LeaderAudit;
import io.incumbent.process.PlannedSignal;
import io.incumbent.process.ReadinessBalancer;
import io.incumbent.process.SignalSenders;
import io.incumbent.process.UnreliableTarget;
import io.restassured.path.json.JsonPath;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionTimeoutException;

/**
 * A single chaos run. Senders post signals while instances are killed and frozen, and an operator pauses and
 * replays deliveries. The target records what it receives. The records of the senders and the target are then compared.
 */
final class SignalChaos implements AutoCloseable {

    private static final int INSTANCES = 3;
    private static final int AUDITED_TERMS = 20;
    private static final Path OPERATORS_FILE =
            Path.of("src/test/resources/operators.txt").toAbsolutePath();
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    /**
     * The parameters of a run.
     *
     * @param policy how a standby handles incoming signals
     * @param ordered whether each signal has an ordering key
     * @param duration how long sending should take
     */
    record Scenario(String policy, boolean ordered, int signals, Duration duration, List<InstanceFault> faults) {}

    private final Scenario scenario;
    private final UnreliableTarget target;
    private final InstanceCluster cluster;
    private final ReadinessBalancer balancer;
    private final LeaderAudit leaders = new LeaderAudit();
    private final SignalSenders senders;
    private final FaultInjector faults;
    private final DeliveryAudit audit;
    private final String operatorToken =
            TokenLine.readAll(OPERATORS_FILE).getFirst().token();
    private long replayed;

    SignalChaos(Scenario scenario, Map<String, String> stores, String database) throws IOException {
        this.scenario = scenario;
        this.target = new UnreliableTarget();
        this.cluster = InstanceCluster.of(InstanceCluster.withOverrides(
                InstanceCluster.withOverrides(InstanceCluster.FAST_TIMINGS, stores), settings(database)));
        this.balancer = new ReadinessBalancer(cluster);
        this.senders = new SignalSenders(
                balancer,
                PlannedSignal.plan(scenario.signals(), 17),
                scenario.duration(),
                scenario.policy().equals("store"),
                scenario.ordered());
        this.faults = new FaultInjector(cluster, leaders::watch);
        this.audit = new DeliveryAudit(senders.sendLogs(), target, faults.resumptions());
    }

    private Map<String, String> settings(String database) {
        var settings = new HashMap<>(Map.of(
                "INCUMBENT_SIGNALS_AUTHENTICATION", "none",
                "INCUMBENT_DISPATCH_AUTHENTICATION", "none",
                "INCUMBENT_SIGNALS_STANDBY_POLICY", scenario.policy(),
                "INCUMBENT_DISPATCH_URL", target.url(),
                "INCUMBENT_DISPATCH_CLAIM_LEASE", "4s",
                // A delivery that times out just as its response arrives can close a connection that the next delivery
                // already uses. That delivery is then resent, which the audit would report. The target always responds
                // or disconnects within a second, so only a stall could cause a timeout.
                "INCUMBENT_DELIVERY_TIMEOUT", "1m",
                "INCUMBENT_DELIVERY_INITIAL_BACKOFF", "200ms",
                "INCUMBENT_DELIVERY_BACKOFF_MULTIPLIER", "2",
                "INCUMBENT_DELIVERY_MAX_BACKOFF", "2s"));
        // The final requests to list and retry dead letters must succeed at the first attempt.
        settings.put("INCUMBENT_QUERY_TIMEOUT", "8s");
        settings.put("INCUMBENT_DATABASE_URL", database + "?" + InstanceCluster.LONG_LOGIN_TIMEOUTS);
        settings.put("INCUMBENT_ACCESS_OPERATORS_FILE", OPERATORS_FILE.toString());
        if (scenario.ordered()) {
            settings.put("INCUMBENT_SIGNALS_ORDERING_POINTER", "/customer");
        }
        return settings;
    }

    /** Runs the chaos test and prints a one-line summary. Fails if any delivery or election guarantee was violated. */
    void run() throws IOException, InterruptedException {
        for (int i = 0; i < INSTANCES; i++) {
            leaders.watch(cluster.start());
        }
        cluster.awaitLeader();
        var senderThread = Thread.ofPlatform().name("senders").start(senders::send);
        int signalsPerFault = scenario.signals() / (scenario.faults().size() + 1);
        for (int i = 0; i < scenario.faults().size(); i++) {
            int requiredSignalCount = Math.min((i + 1) * signalsPerFault, scenario.signals());
            await("enough signals have been sent", () -> senders.startedCount() >= requiredSignalCount);
            // Every other fault happens during a pause, so a new leader must both honor the pause and see it end.
            boolean paused = i % 2 == 1;
            if (paused) {
                command("/queue/pause", Map.of());
            }
            faults.inject(scenario.faults().get(i));
            if (i > 0) {
                replayRecentSignals();
            }
            if (paused) {
                command("/queue/resume", Map.of());
            }
        }
        senderThread.join();
        awaitDrained();
        audit.checkEffects(false);
        faults.awaitAllResponding(); // A restarted instance may still be starting up.
        listAndRetryDeadLetters();
        audit.checkEffects(true);
        audit.checkRequests();
        if (scenario.ordered()) {
            audit.checkOrdering(deadSignalNumbers());
        }
        audit.addViolations(senders.errors());
        int port = cluster.instances().getFirst().httpPort();
        leaders.checkHistory(Awaitility.await("the history")
                .atMost(TIMEOUT)
                .pollInSameThread()
                .until(() -> cluster.client().history(port, AUDITED_TERMS), history -> !history.isEmpty()));
        assertThat(leaders.termCount())
                .as("terms in which a leader was observed")
                .isPositive();
        audit.addViolations(leaders.violations());
        System.out.println(summary() + " terms=" + leaders.termCount());
        assertThat(audit.violations()).as(summary() + "\n" + cluster.logTails()).isEmpty();
    }

    private void replayRecentSignals() {
        var now = Instant.now();
        var request = new HashMap<>(
                Map.of("receivedAfter", now.minusSeconds(10).toString(), "receivedBefore", now.toString()));
        String next;
        do {
            var batch = command("/queue/replay", request);
            replayed += batch.getLong("count");
            next = batch.getString("next");
            request.put("cursor", next);
        } while (next != null);
    }

    /** Repeats an operator command until an instance accepts it. */
    private JsonPath command(String path, Map<String, String> body) {
        return Awaitility.await(path)
                .pollInSameThread()
                .atMost(TIMEOUT)
                .ignoreExceptions()
                .until(
                        () -> given(at(balancer.randomInstance().orElseThrow().httpPort()))
                                .auth()
                                .oauth2(operatorToken)
                                .contentType("application/json")
                                .body(body)
                                .post(path),
                        response -> response.statusCode() == 200)
                .jsonPath();
    }

    private void awaitDrained() {
        await("all signals are completed or dead-lettered", this::isDrained);
        assertThat(countsByStatus())
                .as("only permanently rejected signals are dead-lettered")
                .isEqualTo(expectedCountsByStatus());
    }

    /** Returns the expected count per status: DEAD if the target rejects a signal permanently, otherwise COMPLETED. */
    private Map<String, Long> expectedCountsByStatus() {
        return cluster.rows("SELECT DISTINCT key FROM signals").stream()
                .map(key -> Integer.parseInt(key.substring(key.indexOf('-') + 1)))
                .collect(groupingBy(
                        number -> UnreliableTarget.isPermanentlyRejected(number) ? "DEAD" : "COMPLETED", counting()));
    }

    private Set<Integer> deadSignalNumbers() {
        return senders.sendLogs().keySet().stream()
                .filter(UnreliableTarget::isPermanentlyRejected)
                .collect(toSet());
    }

    private void listAndRetryDeadLetters() {
        long dead = countsByStatus().getOrDefault("DEAD", 0L);
        long listed = 0;
        var cursor = "";
        do {
            var page = call("GET", "/signals?status=DEAD&limit=7" + cursor, "");
            listed += page.getList("signals").size();
            cursor = page.get("next") == null ? "" : "&cursor=" + page.getString("next");
        } while (!cursor.isEmpty());
        assertThat(listed).as("dead letters listed across all pages").isEqualTo(dead);

        target.recover();
        assertThat(call("POST", "/signals/retry", "{\"status\": \"DEAD\"}").getLong("retried"))
                .isEqualTo(dead);
        await("the retried dead letters are completed", this::isDrained);
        assertThat(countsByStatus()).containsOnlyKeys("COMPLETED");
    }

    /** Sends a request to a random running instance. Use this only for endpoints that standbys also serve. */
    private JsonPath call(String method, String path, String body) {
        var port = balancer.randomInstance().orElseThrow().httpPort();
        return given(at(port))
                .body(body)
                .request(method, path)
                .then()
                .statusCode(200)
                .extract()
                .jsonPath();
    }

    private boolean isDrained() {
        return Set.of("COMPLETED", "DEAD").containsAll(countsByStatus().keySet());
    }

    private Map<String, Long> countsByStatus() {
        return cluster.rows("SELECT status FROM deliveries").stream().collect(groupingBy(status -> status, counting()));
    }

    private void await(String alias, Callable<Boolean> condition) {
        try {
            Awaitility.await(alias).pollInSameThread().atMost(TIMEOUT).until(condition);
        } catch (ConditionTimeoutException e) {
            throw new AssertionError(
                    "%s: not within %s; %s%n%s%n%s"
                            .formatted(alias, TIMEOUT, countsByStatus(), summary(), cluster.logTails()),
                    e);
        }
    }

    private String summary() {
        var sendLogs = senders.sendLogs().values();
        int requestCount = target.requests().size();
        return ("chaos policy=%s%s sent=%d accepted=%d duplicates=%d rejected=%d unknown=%d delivered=%d redelivered=%d"
                        + " faults=%s replayed=%d late=%d lost=%d doubled=%d")
                .formatted(
                        scenario.policy(),
                        scenario.ordered() ? " ordered" : "",
                        scenario.signals(),
                        sendLogs.stream().mapToInt(log -> log.accepted.get()).sum(),
                        sendLogs.stream().mapToInt(log -> log.duplicates.get()).sum(),
                        sendLogs.stream().mapToInt(log -> log.rejected.get()).sum(),
                        sendLogs.stream().mapToInt(log -> log.unknown.get()).sum(),
                        target.processed().size(),
                        requestCount - target.processed().size(),
                        scenario.faults(),
                        replayed,
                        audit.toleratedStaleTermCount(),
                        audit.lostCount(),
                        audit.duplicatedCount());
    }

    @Override
    public void close() throws IOException {
        balancer.close();
        leaders.close();
        cluster.close();
        target.close();
    }
}
