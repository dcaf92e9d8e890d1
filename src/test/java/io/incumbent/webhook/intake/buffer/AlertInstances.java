package io.incumbent.webhook.intake.buffer;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.awaitility.Awaitility.await;

import io.incumbent.election.FencedTestLeadership;
import io.incumbent.election.postgres.LeadershipStoreFixture;
import io.incumbent.stores.PostgresServer;
import io.incumbent.webhook.intake.IntakeRequest;
import io.incumbent.webhook.intake.IntakeResult;
import io.incumbent.webhook.intake.parse.SignalRequests;
import io.incumbent.webhook.intake.pipeline.IntakeFixture;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;

/** The intake of the instances "a" and "b" (by default for TradingView), on a database that can reject either one. */
final class AlertInstances {
    private static final String SECRET = "secret-of-this-test";
    private static final Map<String, String> SOURCES =
            Map.of("default.scheme", "tradingview", "default.secret", SECRET, "default.id", "/id");

    final FencedTestLeadership leader;
    final IntakeFixture a;
    final IntakeFixture b;
    private final FencedTestLeadership standby;

    AlertInstances(Map<String, String> settings) {
        this(settings, SOURCES);
    }

    AlertInstances(Map<String, String> settings, Map<String, String> sources) {
        var url = LeadershipStoreFixture.on(PostgresServer.shared()).url;
        leader = FencedTestLeadership.at(url + "?ApplicationName=a", "a");
        standby = FencedTestLeadership.at(url + "?ApplicationName=b", "b");
        leader.acquireLeadership();
        leader.execute(
                "CREATE TABLE faults (instance text, operation text)",
                """
                CREATE FUNCTION inject_fault() RETURNS trigger LANGUAGE plpgsql AS $$
                BEGIN
                    IF EXISTS (SELECT FROM faults WHERE instance = current_setting('application_name')
                                                    AND operation = TG_OP) THEN
                        RAISE USING ERRCODE = '25006';
                    END IF;
                    RETURN NULL;
                END $$
                """,
                "CREATE TRIGGER fault BEFORE INSERT ON signals EXECUTE FUNCTION inject_fault()",
                "CREATE TRIGGER fault BEFORE INSERT OR UPDATE OF confirmed ON signal_requests"
                        + " EXECUTE FUNCTION inject_fault()");
        a = IntakeFixture.ofSources(leader, settings, sources, InstantSource.system());
        b = IntakeFixture.ofSources(standby, settings, sources, InstantSource.system());
    }

    static IntakeRequest alert(String action, String eventId, String... requestId) {
        var body = JsonObject.of("secret", SECRET, "ticker", "X", "action", action, "id", eventId);
        return SignalRequests.of(body.encode().getBytes(UTF_8), Map.of("Incumbent-Request-Id", List.of(requestId)));
    }

    /** Sends an alert, and reports a success response as the HTTP layer does. */
    static IntakeResult send(IntakeFixture instance, IntakeRequest request) {
        var result = instance.submit(request).toCompletableFuture().join();
        request.successSent()
                .complete(result instanceof IntakeResult.Accepted || result instanceof IntakeResult.Duplicate);
        return result;
    }

    static IntakeResult send(IntakeFixture instance, String action) {
        return send(instance, alert(action, ""));
    }

    void beginOutage() {
        leader.execute("INSERT INTO faults VALUES ('a', 'INSERT'), ('b', 'INSERT')");
    }

    void rejectConfirmations(String instance) {
        leader.execute("INSERT INTO faults VALUES ('" + instance + "', 'UPDATE')");
    }

    /** Ends the faults of an instance, and waits until it has stored everything. */
    void recover(String name) {
        var instance = name.equals("a") ? a : b;
        // An attempt that read the clock before advance() must still fail, or it would store the wrong time of arrival.
        var earlierAttempts =
                """
                SELECT pid FROM pg_stat_activity
                 WHERE datname = current_database() AND application_name = '%s' AND xact_start < '%s'
                """.formatted(name, leader.rows("SELECT clock_timestamp()").getFirst());
        await().until(() -> leader.rows(earlierAttempts).isEmpty());
        leader.execute("DELETE FROM faults WHERE instance = '" + name + "'");
        await().until(() -> instance.pendingRequests() == 0
                && instance.flusher.retainedBytes() == 0
                && instance.confirmations.pending() == 0);
    }

    /** Ages everything that is buffered or stored. */
    void advance(int seconds) {
        a.advance(Duration.ofSeconds(seconds));
        b.advance(Duration.ofSeconds(seconds));
        leader.execute(
                "UPDATE signal_requests SET arrived_at = arrived_at - interval '%d s'".formatted(seconds),
                "UPDATE signal_requests SET open_until = open_until - interval '%d s'".formatted(seconds),
                "UPDATE signals SET received_at = received_at - interval '%d s'".formatted(seconds));
    }

    /** Returns the action of each signal, in the order of the queue. */
    List<String> queue() {
        return leader.rows("SELECT convert_from(body, 'UTF8')::json ->> 'action'"
                + " FROM signals JOIN deliveries ON signal = id ORDER BY arrival");
    }

    void close() throws InterruptedException {
        try (leader;
                standby) {
            a.intake.stop();
            b.intake.stop();
        }
    }
}
