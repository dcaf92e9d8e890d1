package io.incumbent.webhook.intake.buffer;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.incumbent.election.FencedTestLeadership;
import io.incumbent.election.postgres.LeadershipStoreFixture;
import io.incumbent.election.wiring.FenceHold.Point;
import io.incumbent.platform.auth.Hmac;
import io.incumbent.platform.logging.LogCapture;
import io.incumbent.stores.NeedsServers;
import io.incumbent.stores.PostgresServer;
import io.incumbent.webhook.intake.IntakeResult;
import io.incumbent.webhook.intake.IntakeResult.Accepted;
import io.incumbent.webhook.intake.IntakeResult.Overloaded;
import io.incumbent.webhook.intake.IntakeResult.Unavailable;
import io.incumbent.webhook.intake.parse.SignalRequests;
import io.incumbent.webhook.intake.pipeline.IntakeFixture;
import io.incumbent.webhook.intake.rejection.RejectedSignals;
import io.incumbent.webhook.signal.SignalBody;
import io.micrometer.core.instrument.Counter;
import java.time.Duration;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the outage buffer against a database that rejects writes with the error of a read-only server. */
@Timeout(90)
@NeedsServers
class BufferedIntakeTest {

    private static final String SECRET = "secret-of-this-test";
    private static final Map<String, String> SOURCES = Map.of(
            "alerts.scheme", "tradingview",
            "alerts.secret", SECRET,
            "bodies.retries", "false",
            "bodies.body-window", "1m",
            "retrying.retries", "true");

    private final FencedTestLeadership leader =
            FencedTestLeadership.at(LeadershipStoreFixture.on(PostgresServer.shared()).url, "a");
    private IntakeFixture fixture = fixture(Map.of("outage-buffer", "10m"));

    @BeforeEach
    void setUp() {
        leader.acquireLeadership();
        leader.execute(
                "CREATE TABLE faults (pattern text, state text)",
                """
                CREATE FUNCTION inject_fault() RETURNS trigger LANGUAGE plpgsql AS $$
                DECLARE code text := (SELECT max(state) FROM faults WHERE convert_from(NEW.body, 'UTF8') ~ pattern);
                BEGIN
                    IF code IS NOT NULL THEN RAISE USING ERRCODE = code; END IF;
                    RETURN NEW;
                END $$
                """,
                "CREATE TRIGGER fault BEFORE INSERT ON signals FOR EACH ROW EXECUTE FUNCTION inject_fault()");
    }

    @AfterEach
    void close() throws InterruptedException {
        fixture.flusher.stop(Duration.ZERO);
        leader.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {"leader", "standby", "rejected by the fence"})
    void storesBufferedSignalsBeforeNewOnes(String role) {
        sendDuringOutage("alerts", "open", "open", "reduce");
        if (role.equals("standby")) {
            leader.revokeTrust();
        } else if (!role.equals("leader")) {
            leader.clearStore();
        }

        endOutage();
        var _ = send("alerts", "close");

        awaitStored("open", "open", "reduce", "close");
        assertThat(dropped()).isEmpty();
    }

    @Test
    void acceptsSignalsUnderTheTermWhileDatabaseIsAvailable() {
        assertThat(send("alerts", "open").join())
                .isInstanceOfSatisfying(
                        Accepted.class, result -> assertThat(result.term()).isEqualTo(leader.term()));
    }

    /** Each source has the settings in the first column, and receives a request with the header in the second. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            scheme=none                     | Idempotency-Key | ''                    | 1 | ''
            scheme=none                     | X-Other         | ''                    | 0 | unavailable
            scheme=none                     | X-Other         | outage-buffer=1m      | 1 | ''
            scheme=none body-window=1m      | X-Other         | ''                    | 1 | ''
            scheme=none retries=true        | Idempotency-Key | outage-buffer=1m      | 0 | ''
            scheme=none                     | Idempotency-Key | outage-buffer=0s      | 0 | unavailable
            scheme=none                     | Idempotency-Key | standby-policy=reject | 0 | unavailable
            scheme=tradingview secret=$     | X-Other         | ''                    | 1 | ''
            scheme=github secret=$ $HMAC    | X-Other         | ''                    | 1 | ''
            scheme=sentry secret=$ $HMAC    | Request-ID      | ''                    | 0 | unavailable
            scheme=intercom secret=$ $HMAC  | Idempotency-Key | ''                    | 0 | unavailable
            """)
    void buffersByDefaultOnlyIfResendIsUnambiguousAndReportsTheRest(
            String source, String header, String setting, int expectedBuffered, String expectedReason) {
        var sources = settings(
                source.replace("$HMAC", "signature-header=X-Signature signature-prefix=v= signature-algorithm=sha256")
                        .replace("$", SECRET),
                "default.");
        fixture = IntakeFixture.ofSources(leader, settings(setting, ""), sources, InstantSource.system());
        var body = body("open");
        var signature = HexFormat.of()
                .formatHex(Hmac.of("SHA256", SECRET.getBytes(UTF_8)).compute(List.of(body)));
        leader.execute("INSERT INTO faults VALUES ('', '25006')");

        var request = SignalRequests.of(body, Map.of(header, List.of("1"), "X-Signature", List.of("v=" + signature)));

        assertThat(fixture.submit(request).toCompletableFuture().join()).isEqualTo(new Unavailable());
        await().untilAsserted(() -> {
            assertThat(buffered()).isEqualTo(expectedBuffered);
            assertThat(dropped()).isEqualTo(expectedReason.isEmpty() ? Map.of() : Map.of(expectedReason, 1));
        });
    }

    private static Map<String, String> settings(String text, String prefix) {
        return Stream.of(text.split(" ", -1))
                .filter(setting -> !setting.isEmpty())
                .map(setting -> setting.split("=", 2))
                .collect(Collectors.toMap(parts -> prefix + parts[0], parts -> parts[1]));
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 500_000})
    void reportsAuthenticatedWebhookThatIsRefusedUnderOverload(int bytes) throws Exception {
        fixture = fixture(Map.of("outage-buffer", "0s", "max-waiting", "1"));
        var otherWrite = leader.holdAt(Point.BEFORE_FENCE);
        var _ = send("retrying", "other");
        otherWrite.awaitReached();

        assertThat(send("retrying", "retried").join()).isEqualTo(new Overloaded());
        assertThat(send("alerts", "x".repeat(bytes)).join()).isEqualTo(new Overloaded());
        otherWrite.release();

        await().untilAsserted(() -> {
            assertThat(dropped()).isEqualTo(Map.of("overloaded", 1));
            assertThat(fixture.meters
                            .find("incumbent.signals.lost")
                            .tag("reason", "overloaded")
                            .counters())
                    .extracting(Counter::count)
                    .containsExactly(1.0);
        });
    }

    @Test
    void doesNotReportWebhookThatIsStoredAfterItsTimeout() throws Exception {
        fixture = fixture(Map.of("outage-buffer", "0s"));
        var write = leader.holdAt(Point.BEFORE_FENCE);

        assertThat(send("alerts", "slow").join()).isEqualTo(new Unavailable());
        write.release();

        awaitStored("slow");
        assertThat(dropped()).isEmpty();
    }

    @Test
    void backdatesArrivalButNotDueTime() throws Exception {
        var pause = leader.holdAt(Point.BEFORE_FENCE);
        var _ = send("bodies", "open");
        pause.awaitReached();
        fixture.advance(Duration.ofMinutes(5));
        pause.release();

        awaitStored("open");
        assertThat(leader.rows("""
                SELECT round(extract(epoch FROM now() - received_at) / 60) || ' ' || extract(minute FROM now() - due_at)
                  FROM signals, deliveries
                """)).containsExactly("5 0");
    }

    @Test
    void appliesBodyWindowToArrivalTimes() {
        sendDuringOutage("bodies", "first", "on", "on", "off");
        fixture.advance(Duration.ofMinutes(2));
        sendDuringOutage("bodies", "off");
        endOutage();

        awaitStored("first", "on", "off", "off");
        assertThat(dropped()).isEqualTo(Map.of("equal_body", 1));
    }

    @ParameterizedTest
    @ValueSource(strings = {"alerts", "bodies"})
    void doesNotRepeatWriteWhoseCommitResponseWasLost(String source) {
        leader.loseNextCommitResponse();

        assertThat(send(source, "open").join()).isEqualTo(new Unavailable());
        var _ = send(source, "close");

        awaitStored("open", "close");
        assertThat(dropped()).isEmpty();
    }

    @Test
    void recognizesOwnWriteWhoseBodyKeyNoLongerMatches() {
        leader.execute("""
                CREATE FUNCTION age_signal() RETURNS trigger LANGUAGE plpgsql AS $$
                BEGIN NEW.received_at := now() - interval '1 hour'; RETURN NEW; END $$
                """, "CREATE TRIGGER aging BEFORE INSERT ON signals FOR EACH ROW EXECUTE FUNCTION age_signal()");

        doesNotRepeatWriteWhoseCommitResponseWasLost("bodies");
    }

    @Test
    void buffersWhileBlockedWritesExhaustAdmissionLimit() throws Exception {
        fixture = fixture(Map.of("outage-buffer", "10m", "max-waiting", "1"));
        var otherWrite = leader.holdAt(Point.BEFORE_FENCE);
        var _ = send("retrying", "other");
        otherWrite.awaitReached();
        assertThat(send("retrying", "too many").join()).isEqualTo(new Overloaded());
        var bufferedWrite = leader.holdAt(Point.BEFORE_COMMIT);

        assertThat(send("alerts", "open").join()).isEqualTo(new Unavailable());
        await().until(() -> fixture.pendingRequests() == 1 && buffered() == 1);
        var _ = send("alerts", "close");
        bufferedWrite.release();

        awaitStored("open", "close");
        otherWrite.release();
    }

    @Test
    void dropsInvalidSignalAndStoresTheRest() {
        leader.execute("INSERT INTO faults VALUES ('invalid', '22000')");
        sendDuringOutage("alerts", "first", "open", "invalid", "close");
        endOutage();

        awaitStored("first", "open", "close");
        assertThat(dropped()).isEqualTo(Map.of("malformed", 1));
    }

    @Test
    void failingSignalDelaysOnlyItsSourceAndOnlyUntilItExpires() {
        leader.execute("INSERT INTO faults VALUES ('stuck', '57014')");
        send("alerts", "stuck").join();
        fixture.advance(Duration.ofMinutes(5));
        var _ = send("alerts", "close");
        var _ = send("bodies", "other");
        awaitStored("other");

        fixture.advance(Duration.ofMinutes(5));

        awaitStored("other", "close");
        assertThat(dropped()).isEqualTo(Map.of("buffer_expired", 1));
    }

    @Test
    void shutdownWaitsForFlush() throws InterruptedException {
        sendDuringOutage("alerts", "open");
        endOutage();

        fixture.flusher.stop(Duration.ofMinutes(1));

        assertThat(stored()).containsExactly("open");
    }

    @Test
    void shutdownReportsDroppedSignals() throws InterruptedException {
        sendDuringOutage("alerts", "open", "close");
        try (var log = new LogCapture(RejectedSignals.class)) {
            fixture.flusher.stop(Duration.ofMillis(1));
            send("alerts", "too late").join();

            assertThat(log.awaitLine("buffer_shutdown")).contains("signal not taken", "alerts", "signal=", "key=");
        }
        assertThat(dropped()).isEqualTo(Map.of("buffer_shutdown", 3));
    }

    private IntakeFixture fixture(Map<String, String> settings) {
        return IntakeFixture.ofSources(leader, settings, SOURCES, InstantSource.system());
    }

    private CompletableFuture<IntakeResult> send(String source, String action) {
        var head = SignalRequests.withSources(List.of(source)).head();
        return fixture.submit(SignalRequests.of(head, new SignalBody(body(action))))
                .toCompletableFuture();
    }

    private static byte[] body(String action) {
        return "{\"secret\":\"%s\",\"action\":\"%s\"}".formatted(SECRET, action).getBytes(UTF_8);
    }

    private void sendDuringOutage(String source, String... actions) {
        leader.execute("INSERT INTO faults VALUES ('', '25006')");
        var responses =
                List.of(actions).stream().map(action -> send(source, action)).toList();
        assertThat(responses).map(CompletableFuture::join).containsOnly(new Unavailable());
    }

    private void endOutage() {
        leader.execute("DELETE FROM faults WHERE pattern = ''");
    }

    private List<String> stored() {
        return leader.rows("SELECT convert_from(body, 'UTF8')::json ->> 'action'"
                + " FROM signals JOIN deliveries ON signal = id ORDER BY arrival");
    }

    private void awaitStored(String... actions) {
        await().untilAsserted(() -> assertThat(stored()).containsExactly(actions));
    }

    private double buffered() {
        return fixture.meters.get("incumbent.signals.buffered").gauge().value();
    }

    private Map<String, Integer> dropped() {
        var counts = new HashMap<String, Integer>();
        fixture.meters.get("incumbent.signals.refused").counters().stream()
                .filter(counter -> counter.count() > 0)
                .forEach(counter -> counts.put(counter.getId().getTag("reason"), (int) counter.count()));
        return counts;
    }
}
