package io.incumbent.process.monitoring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.incumbent.Extended;
import io.incumbent.process.HttpReceiver;
import io.incumbent.process.HttpReceiver.Reply;
import io.incumbent.process.InstanceCluster;
import io.incumbent.process.Webhooks;
import io.incumbent.stores.NeedsProcesses;
import io.incumbent.stores.PostgresServer;
import io.incumbent.stores.RedisServer;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.time.OffsetDateTime;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/**
 * Verifies the format of all output from two instances, from startup through failover to shutdown.
 *
 * <p>The first leader stores a signal and its successor delivers it. The signal's trace ID must appear in both logs and
 * reach the target.
 */
@NeedsProcesses
@Extended
class LogFormatTest {

    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    private static final String TRACE_ID = "4bf92f3577b34da6a3ce929d0e0e4736";
    private static final String TRACEPARENT = "00-" + TRACE_ID + "-00f067aa0ba902b7-01";
    private static final String TRACESTATE = "rojo=00f067aa0ba902b7,congo=t61rcWkgMzE";

    /** The line format that docs/operations/monitoring.md#logging describes. */
    private static final Pattern LOG_LINE =
            Pattern.compile("\\d{4}-\\d\\d-\\d\\d \\d\\d:\\d\\d:\\d\\d,\\d{3} (FATAL|ERROR|WARN |INFO |DEBUG)"
                    + " \\[[\\w.$-]+] \\(.+?\\) \\S.*");

    private static final Pattern STACK_TRACE = Pattern.compile(
            "\t+(at |\\.\\.\\. \\d+ more).*|\t*(Caused by: |Suppressed: |[a-z][\\w.$]+\\.[A-Z][\\w$]+(: |$)).*");

    private final PostgresServer postgres = PostgresServer.shared();
    private final RedisServer redis = RedisServer.start();
    private final HttpReceiver target = HttpReceiver.start();

    @AfterEach
    void stopServers() {
        target.close();
        redis.close();
    }

    @Test
    void everyLineMatchesConfiguredTextOrJsonFormat() throws Exception {
        var stores = InstanceCluster.storeEnvironment(
                postgres, postgres.newDatabase() + "?" + InstanceCluster.LONG_LOGIN_TIMEOUTS, redis);
        try (var cluster = InstanceCluster.of(InstanceCluster.withOverrides(
                stores,
                Map.of(
                        "INCUMBENT_INSTANCE_NAME", "log",
                        "INCUMBENT_SIGNALS_AUTHENTICATION", "none",
                        "INCUMBENT_DISPATCH_URL", target.url().toString(),
                        "QUARKUS_LOG_CATEGORY__IO_INCUMBENT_INTAKE__LEVEL", "DEBUG",
                        "QUARKUS_LOG_CATEGORY__IO_INCUMBENT_DISPATCH__LEVEL", "DEBUG")))) {
            var first = cluster.start(InstanceCluster.STALL_TOLERANT_TIMINGS);
            cluster.awaitLeader();
            var second = cluster.start(InstanceCluster.withOverrides(
                    InstanceCluster.STABLE_TIMINGS, Map.of("INCUMBENT_LOG_JSON", "true")));
            cluster.awaitLeader();
            target.respondWith(_ -> Reply.status(503));
            Webhooks.send(first, "order 17", "{}", Map.of("traceparent", TRACEPARENT, "tracestate", TRACESTATE));
            await("the first leader's attempt")
                    .atMost(TIMEOUT)
                    .until(() -> !target.requests().isEmpty());
            first.kill();
            cluster.awaitLeadership(second);
            target.respondWith(_ -> Reply.status(200));
            cluster.awaitRows("SELECT status FROM deliveries", "COMPLETED");
            second.stop();
            second.awaitExit();

            assertThat(target.requests()).allSatisfy(request -> {
                assertThat(request.headers().get("traceparent")).containsExactly(TRACEPARENT);
                assertThat(request.headers().get("tracestate")).containsExactly(TRACESTATE);
            });
            assertTextLog(completeLines(cluster.log(first)));
            assertJsonLog(completeLines(cluster.log(second)));
        }
    }

    private static void assertTextLog(List<String> log) {
        assertThat(log).allMatch(LOG_LINE.asMatchPredicate().or(STACK_TRACE.asMatchPredicate()));
        assertThat(log)
                .anyMatch(line -> line.contains(" ERROR ") && line.contains(">>>>> leadership gained term="))
                .anyMatch(line -> line.contains("signal accepted signal=")
                        && line.matches(".* source=default key=\"order 17\" term=\\d+ trace=" + TRACE_ID))
                .noneMatch(line -> line.contains("--enable-native-access"));
    }

    private static void assertJsonLog(List<String> lines) {
        var log = lines.stream().map(LogFormatTest::parseAndValidate).toList();
        var gained = fieldsOfEvent(log, "ERROR", ">>>>> leadership gained");
        assertThat(gained.fieldNames())
                .containsExactlyInAnyOrder("term", "instance", "hostname", "trustedForMs", "tookMs");
        assertThat(gained.getString("term")).containsOnlyDigits();
        assertThat(gained.getString("instance")).startsWith("log-");
        var delivered = fieldsOfEvent(log, "DEBUG", "signal delivered");
        assertThat(delivered.getString("key")).isEqualTo("order 17");
        assertThat(delivered.getString("trace")).isEqualTo(TRACE_ID);
        assertThat(delivered.getString("term")).isEqualTo(gained.getString("term"));
        assertThat(fieldsOfEvent(log, "FATAL", "<<<<< leadership lost").getString("reason"))
                .isEqualTo("shutdown");
    }

    private static JsonObject parseAndValidate(String line) {
        var object = new JsonObject(line);
        assertThat(OffsetDateTime.parse(object.getString("timestamp"))).isNotNull();
        assertThat(object.fieldNames())
                .as(line)
                .contains("sequence", "loggerName", "level", "message", "threadName", "threadId", "processId", "fields")
                .doesNotContain("mdc", "exception");
        var fields = object.getJsonObject("fields").getMap();
        assertThat(fields.values())
                .as(line)
                .allSatisfy(value -> assertThat(value)
                        .isInstanceOfSatisfying(
                                String.class,
                                text -> assertThat(object.getString("message")).contains(text)));
        return object;
    }

    private static JsonObject fieldsOfEvent(List<JsonObject> log, String level, String event) {
        Predicate<JsonObject> matchesEvent = line -> line.getString("level").equals(level)
                && line.getString("message").startsWith(event);
        assertThat(log).anyMatch(matchesEvent);
        return log.stream().filter(matchesEvent).findFirst().orElseThrow().getJsonObject("fields");
    }

    /** Splits the log into lines and drops an incomplete last line, which a killed process may leave behind. */
    private static List<String> completeLines(String log) {
        return log.substring(0, log.lastIndexOf('\n') + 1).lines().toList();
    }
}
