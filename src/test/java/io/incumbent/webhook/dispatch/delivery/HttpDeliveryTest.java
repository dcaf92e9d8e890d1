package io.incumbent.webhook.dispatch.delivery;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.standardwebhooks.Webhook;
import io.incumbent.election.Term;
import io.incumbent.platform.logging.LogCapture;
import io.incumbent.process.HttpReceiver;
import io.incumbent.process.HttpReceiver.Reply;
import io.incumbent.stores.Ports;
import io.incumbent.webhook.dispatch.delivery.http.FullBacklogServer;
import io.incumbent.webhook.dispatch.queue.ClaimHandle;
import io.incumbent.webhook.dispatch.queue.ClaimedSignal;
import io.incumbent.webhook.dispatch.queue.Outcome;
import io.incumbent.webhook.signal.SignalBody;
import io.incumbent.webhook.signal.TraceContext;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests delivery to a real HTTP server, including error responses, timeouts, and dropped connections. */
class HttpDeliveryTest {

    private static final String SECRET = "whsec_MfKQ9r8GKYqrTwjUPD8ILPZIo2LaLaSw";
    private static final byte[] BODY = "{ \"n\": 1.50, \"s\": \"é€\" }".getBytes(UTF_8);
    /** The timeouts are long enough for a busy machine. Tests that wait for a timeout set a shorter one. */
    private static final Map<String, String> SETTINGS = Map.of(
            "timeout", "20s",
            "connect-timeout", "20s",
            "initial-backoff", "10s",
            "max-backoff", "1h",
            "breaker-failures", "1000",
            "breaker-initial-delay", "300ms",
            "breaker-max-delay", "300ms");

    private final SimpleMeterRegistry meters = new SimpleMeterRegistry();
    private final HttpReceiver receiver = HttpReceiver.start();
    private final List<Term> checkedTerms = new CopyOnWriteArrayList<>();
    private boolean termConfirmed;
    private int termChecksBeforeError = Integer.MAX_VALUE;

    @AfterEach
    void close() {
        receiver.close();
    }

    @Test
    void sendsBodyUnchangedWithMetadataHeaders() {
        var signal = signal(3, "order-17");

        assertThat(deliver(newDelivery(Map.of()), signal)).isEqualTo(new Outcome.Completed("200"));
        var request = receiver.requests().getFirst();
        assertThat(request.body().bytes()).isEqualTo(BODY);
        assertThat(request.path()).isEqualTo("/signals?tenant=1");
        assertThat(request.header("content-type"))
                .as("always JSON, regardless of the original content type")
                .contains("application/json");
        assertThat(request.header("idempotency-key"))
                .contains(signal.handle().signal().toString());
        assertThat(request.header("incumbent-group")).contains("orders");
        assertThat(request.header("incumbent-term")).contains("42");
        assertThat(request.header("incumbent-attempt")).contains("3");
        assertThat(request.header("incumbent-accepted-at")).contains("2026-01-02T03:04:05.600Z");
        assertThat(request.header("incumbent-source")).contains("shop");
        assertThat(request.header("incumbent-key")).contains("order-17");
        assertThat(request.headers()).doesNotContainKeys("webhook-id", "webhook-signature", "transfer-encoding");
        assertThat(request.header("content-length")).contains("" + BODY.length);
    }

    @Test
    void forwardsTraceContextUnchangedAndLogsTraceId() {
        var parent = "00-4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7-01";
        var trace = new TraceContext(parent, Optional.of("rojo=1 , congo=t61rcWkgMzE"));
        var signal = signal(2, "k 1", Duration.ZERO, Optional.of(trace));
        try (var log = new LogCapture(HttpDelivery.class).withDebug()) {
            deliver(newDelivery(Map.of()), signal);

            assertThat(log.lines())
                    .containsExactly(
                            "DEBUG signal delivered signal=" + signal.handle().signal() + " source=shop"
                                    + " key=\"k 1\" term=42 trace=4bf92f3577b34da6a3ce929d0e0e4736"
                                    + " attempt=2 result=\"200\"");
        }
        var headers = receiver.requests().getFirst().headers();
        assertThat(headers.get("traceparent")).containsExactly(parent);
        assertThat(headers.get("tracestate")).containsExactly("rojo=1 , congo=t61rcWkgMzE");
        deliver(newDelivery(Map.of()), signal(1, "k"));
        assertThat(receiver.requests().getLast().headers()).doesNotContainKeys("traceparent", "tracestate");
    }

    @ParameterizedTest
    @ValueSource(strings = {"é", "a\u0001b", "x\u0000", " a", "Kunde 😀"})
    void omitsKeyThatIsNotValidHeaderValue(String key) {
        deliver(newDelivery(Map.of()), signal(1, key));

        assertThat(receiver.requests().getFirst().headers()).doesNotContainKey("incumbent-key");
    }

    @Test
    void omitsTermHeaderForSignalWithoutTerm() {
        var minimalSignal = new ClaimedSignal(
                new ClaimHandle(UUID.randomUUID(), "me", 1),
                0,
                "shop",
                "k",
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                true,
                new SignalBody(BODY),
                Instant.EPOCH,
                Duration.ZERO,
                Duration.ZERO,
                Optional.empty());

        deliver(newDelivery(Map.of()), minimalSignal);
        receiver.respondWith(_ -> Reply.status(412));
        assertThat(deliver(newDelivery(Map.of()), minimalSignal)).isInstanceOf(Outcome.Failed.class);
        assertThat(checkedTerms).isEmpty();

        assertThat(receiver.requests().getFirst().headers()).doesNotContainKey("incumbent-term");
        assertThat(receiver.requests().getFirst().header("content-type")).contains("application/json");
    }

    @Test
    void referenceLibraryVerifiesSignatureForEachSecret() throws Exception {
        var otherSecret = "whsec_" + "A".repeat(43) + "=";
        deliver(newDelivery(Map.of("secrets", SECRET + "," + otherSecret)), signal(1, "k"));

        var request = receiver.requests().getFirst();
        for (var secret : List.of(SECRET, otherSecret)) {
            new Webhook(secret).verify(new String(request.body().bytes(), UTF_8), request.headers());
        }
        assertThat(request.header("webhook-id")).isEqualTo(request.header("idempotency-key"));
    }

    @ParameterizedTest
    @CsvSource({
        "200, completed",
        "201, completed",
        "204, completed",
        "299, completed",
        "400, failed",
        "401, failed",
        "404, failed",
        "410, dead",
        "422, failed",
        "408, failed",
        "425, failed",
        "429, failed",
        "500, failed",
        "501, failed",
        "502, failed",
        "503, failed",
        "504, failed",
        "599, failed",
        "300, failed",
        "304, failed",
    })
    void mapsStatusToOutcome(int status, String expectedOutcome) {
        receiver.respondWith(_ -> Reply.status(status));

        var outcome = deliver(newDelivery(Map.of()), signal(1, "k"));

        assertThat(outcomeLabel(outcome)).isEqualTo(expectedOutcome);
        assertThat(outcome.detail()).startsWith("" + status);
        assertThat(meters.get("incumbent.deliveries")
                        .tag("outcome", expectedOutcome)
                        .counter()
                        .count())
                .isEqualTo(1);
        assertThat(meters.get("incumbent.delivery").timer().count()).isEqualTo(1);
    }

    @ParameterizedTest
    @CsvSource({"404, dead", "422, dead", "410, dead", "408, failed", "425, failed", "429, failed", "500, failed"})
    void deadLettersClientErrorsWhenConfigured(int status, String expectedOutcome) {
        receiver.respondWith(_ -> Reply.status(status));

        assertThat(outcomeLabel(deliver(newDelivery(Map.of("client-error", "dead")), signal(1, "k"))))
                .isEqualTo(expectedOutcome);
    }

    @ParameterizedTest
    @CsvSource({"422, dead", "501, dead", "410, dead", "404, failed", "500, failed"})
    void deadLettersConfiguredStatuses(int status, String expectedOutcome) {
        receiver.respondWith(_ -> Reply.status(status));

        var outcome = deliver(newDelivery(Map.of("dead-statuses", "422,501")), signal(1, "k"));

        assertThat(outcomeLabel(outcome)).isEqualTo(expectedOutcome);
        if (outcome instanceof Outcome.Dead dead) {
            assertThat(dead.cause()).isEqualTo("" + status);
        }
    }

    @ParameterizedTest
    @CsvSource({"408", "425", "429", "500", "503"})
    void honorsRetryAfterAsMinimumDelay(int status) {
        receiver.respondWith(_ -> new Reply.Status(status, Map.of("Retry-After", "600"), ""));

        assertThat(retryDelay(deliver(newDelivery(Map.of()), signal(1, "k")))).isEqualTo(Duration.ofMinutes(10));
    }

    @Test
    void capsRetryAfterAndIgnoresInvalidValues() {
        receiver.respondWith(_ -> new Reply.Status(503, Map.of("Retry-After", "999999999"), ""));
        assertThat(retryDelay(deliver(newDelivery(Map.of()), signal(1, "k")))).isEqualTo(Duration.ofHours(1));

        for (var invalid :
                new String[] {"soon", "-1", "1.5", "99999999999999999999", "Sun, 06 Nov 1994 08:49:37 GMT"}) {
            receiver.respondWith(_ -> new Reply.Status(503, Map.of("Retry-After", invalid), ""));
            assertThat(retryDelay(deliver(newDelivery(Map.of()), signal(1, "k"))))
                    .isLessThanOrEqualTo(Duration.ofSeconds(10));
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"EEE, dd MMM yyyy HH:mm:ss 'GMT'", "EEEE, dd-MMM-yy HH:mm:ss 'GMT'", "EEE MMM ppd HH:mm:ss yyyy"
            })
    void acceptsHttpDateInRetryAfter(String format) {
        var date = DateTimeFormatter.ofPattern(format, Locale.US)
                .format(ZonedDateTime.now(ZoneOffset.UTC).plusMinutes(30));
        receiver.respondWith(_ -> new Reply.Status(503, Map.of("Retry-After", date), ""));

        assertThat(retryDelay(deliver(newDelivery(Map.of()), signal(1, "k"))))
                .isBetween(Duration.ofMinutes(29), Duration.ofMinutes(30));
    }

    @Test
    void reportsRedirectLocationWithoutFollowingIt() {
        receiver.respondWith(_ -> new Reply.Status(302, Map.of("Location", "http://elsewhere/\u00e9"), ""));

        var outcome = deliver(newDelivery(Map.of()), signal(1, "k"));

        assertThat(outcome).isInstanceOf(Outcome.Failed.class);
        assertThat(outcome.detail()).contains("http://elsewhere/", "incumbent.dispatch.url");
        assertThat(receiver.requests()).hasSize(1);
    }

    @Test
    void sanitizesAndTruncatesResponseBody() {
        receiver.respondWith(_ -> new Reply.Status(422, Map.of(), "no\r\n such\u0000\taccount " + "😀".repeat(1000)));

        var detail = deliver(newDelivery(Map.of()), signal(1, "k")).detail();

        assertThat(detail)
                .startsWith("422: no such account 😀")
                .hasSizeLessThan(500)
                .matches("\\P{Cntrl}+");
        assertThat(detail.codePoints().filter(c -> c >= 0xD800 && c <= 0xDFFF)).isEmpty();
    }

    @Test
    void timeOfHangingAttemptCountsTowardTheMaximumAge() {
        receiver.respondWith(_ -> new Reply.NoResponse());
        var delivery = newDelivery(Map.of("timeout", "500ms", "expire", "always", "max-age", "2m"));

        // The final attempt is due at 115 seconds, which passes while this one hangs.
        var outcome = deliver(delivery, signal(1, "k", Duration.ofMillis(114_600)));

        assertThat(retryDelay(outcome)).isZero();
    }

    @Test
    void timesOutWhenTargetDoesNotRespond() {
        receiver.respondWith(_ -> new Reply.NoResponse());

        var outcome = deliver(newDelivery(Map.of("timeout", "500ms")), signal(1, "k"));

        assertThat(outcome).isInstanceOf(Outcome.Failed.class);
        assertThat(outcome.detail()).isEqualTo("no response within 500 ms");
    }

    @Test
    void failsOnRefusedOrDroppedConnection() {
        receiver.respondWith(_ -> new Reply.Disconnect());
        var dropped = deliver(newDelivery(Map.of()), signal(1, "k"));
        assertThat(dropped).isInstanceOf(Outcome.Failed.class);
        assertThat(dropped.detail()).startsWith("no response: ");

        var unreachable = newDelivery(Map.of(), URI.create("http://127.0.0.1:" + Ports.free() + "/"), 4);
        var refused = deliver(unreachable, signal(1, "k"));
        assertThat(refused).isInstanceOf(Outcome.Failed.class);
        assertThat(refused.detail()).startsWith("connection failed: ").containsIgnoringCase("refused");
    }

    @Test
    void timesOutWhenConnectionIsNotAccepted() throws IOException {
        try (var fullBacklogServer = new FullBacklogServer("127.0.0.1", 0)) {
            var url = URI.create("http://127.0.0.1:" + fullBacklogServer.port() + "/");
            var outcome = deliver(newDelivery(Map.of("connect-timeout", "500ms"), url, 4), signal(1, "k"));

            assertThat(outcome).isInstanceOf(Outcome.Failed.class);
            assertThat(outcome.detail()).isEqualTo("connection timed out after 500 ms");
        }
    }

    @Test
    void acceptsOversizedResponseButNotIncompleteResponse() {
        var delivery = newDelivery(Map.of("timeout", "2s"));
        for (var response : List.<Reply>of(new Reply.DisconnectInBody(200), new Reply.StalledBody(200))) {
            receiver.respondWith(_ -> response);
            var outcome = deliver(delivery, signal(1, "k"));
            assertThat(outcome).as(response.toString()).isInstanceOf(Outcome.Failed.class);
            assertThat(outcome.detail()).startsWith("no complete response");
        }
        // The client stops reading an endless body at its size limit, so these requests finish before the timeout.
        var longTimeoutDelivery = newDelivery(Map.of("timeout", "10m"));
        receiver.respondWith(_ -> new Reply.EndlessBody(200));
        assertThat(deliver(longTimeoutDelivery, signal(1, "k"))).isInstanceOf(Outcome.Completed.class);
        receiver.respondWith(_ -> new Reply.EndlessBody(500));
        var endless = deliver(longTimeoutDelivery, signal(1, "k"));
        assertThat(endless.detail()).startsWith("500: on and on").hasSizeLessThan(300);
        await().untilAsserted(() -> assertThat(receiver.abortedResponses()).isEqualTo(2));
        receiver.respondWith(_ -> Reply.status(200));
        assertThat(deliver(delivery, signal(1, "k"))).isInstanceOf(Outcome.Completed.class);
    }

    @Test
    void deadLettersSignalOlderThanMaxAge() {
        receiver.respondWith(_ -> Reply.status(500));

        var outcome = deliver(newDelivery(Map.of("max-age", "1s")), signal(9, "k"));

        assertThat(outcome).isInstanceOf(Outcome.Dead.class);
        assertThat(outcome.detail()).contains("dead-lettered", " 1 s ", "500");
        assertThat(outcome).extracting("cause").isEqualTo("max-age");
    }

    @Test
    void capsRetryAfterAtRemainingMaxAge() {
        receiver.respondWith(_ -> new Reply.Status(503, Map.of("Retry-After", "120"), ""));
        var delivery = newDelivery(Map.of("max-age", "60s"));

        assertThat(retryDelay(deliver(delivery, signal(1, "k", Duration.ZERO)))).isEqualTo(Duration.ofSeconds(60));
        assertThat(retryDelay(deliver(delivery, signal(2, "k", Duration.ofSeconds(59)))))
                .isEqualTo(Duration.ofSeconds(1));
        assertThat(deliver(delivery, signal(3, "k", Duration.ofSeconds(60)))).isInstanceOf(Outcome.Dead.class);
    }

    @Test
    void sendsNothingWhenPermissionIsDenied() {
        var delivery = newDelivery(Map.of(), receiver.url(), 2);
        var signal = signal(1, "k");
        for (int i = 0; i < 10; i++) {
            var permissionChecked = new AtomicBoolean();
            int before = receiver.connections();
            var outcome = join(delivery.deliver(signal, () -> {
                permissionChecked.set(true);
                return false;
            }));
            assertThat(outcome).isInstanceOf(Outcome.Requeued.class);
            assertThat(permissionChecked).isTrue();
            assertThat(receiver.connections()).isBetween(before, before + 1);
        }

        assertThat(receiver.requests()).isEmpty();
        assertThat(delivery.capacity().total()).isEqualTo(2);
        assertThat(deliver(delivery, signal)).isInstanceOf(Outcome.Completed.class);
        assertThat(receiver.requests()).hasSize(1);
    }

    @Test
    void reusesConnectionsAndRespectsMaxInFlight() {
        receiver.respondWith(_ -> new Reply.Delayed(Duration.ofMillis(5), new Reply.Status(200, Map.of(), "ok")));
        var delivery = newDelivery(Map.of(), receiver.url(), 4);
        var notifications = new AtomicInteger();
        delivery.addCapacityListener(notifications::incrementAndGet);
        int sent = 0;
        while (sent < 200) {
            await().pollInterval(Duration.ofMillis(1))
                    .until(() -> delivery.capacity().total() > 0);
            var _ = delivery.deliver(signal(1, "k"), () -> true);
            sent++;
        }
        await().untilAsserted(() -> assertThat(receiver.requests().size()).isEqualTo(200));

        assertThat(receiver.maxPending()).isBetween(2, 4);
        assertThat(receiver.connections()).isLessThanOrEqualTo(4);
        await().untilAsserted(() -> assertThat(notifications).hasValue(200));
        assertThat(delivery.capacity().total()).isEqualTo(4);
    }

    @Test
    void requeuesImmediatelyWithoutCapacity() {
        receiver.respondWith(_ -> new Reply.NoResponse());
        var delivery = newDelivery(Map.of("timeout", "2s"), receiver.url(), 1);
        var first = delivery.deliver(signal(1, "k"), () -> true);

        assertThat(delivery.capacity().total()).isZero();
        assertThat(deliver(delivery, signal(1, "k"))).isInstanceOf(Outcome.Requeued.class);
        assertThat(join(first)).isInstanceOf(Outcome.Failed.class);
    }

    @Test
    void opensBreakerOnThrottlingButNotOnClientErrors() {
        receiver.respondWith(_ -> Reply.status(422));
        var delivery =
                newDelivery(Map.of("breaker-failures", "3", "breaker-initial-delay", "1m", "breaker-max-delay", "1m"));
        for (int i = 0; i < 5; i++) {
            assertThat(deliver(delivery, signal(1, "k"))).isInstanceOf(Outcome.Failed.class);
        }
        assertThat(delivery.capacity().total()).isEqualTo(32);

        receiver.respondWith(_ -> Reply.status(429));
        for (int i = 0; i < 3; i++) {
            assertThat(deliver(delivery, signal(1, "k"))).isInstanceOf(Outcome.Failed.class);
        }
        assertThat(delivery.capacity().total()).isZero();
        assertThat(delivery.timeUntilCapacity()).isBetween(Duration.ofNanos(1), Duration.ofMinutes(1));
    }

    @Test
    void notFoundResponseDoesNotCloseBreaker() {
        var delivery = newDelivery(
                Map.of("breaker-failures", "2", "breaker-initial-delay", "200ms", "breaker-max-delay", "200ms"));
        receiver.respondWith(_ -> Reply.status(503));
        deliver(delivery, signal(1, "k"));
        deliver(delivery, signal(1, "k"));
        receiver.respondWith(_ -> Reply.status(404));
        await().until(() -> delivery.capacity().total() > 0);
        try (var log = new LogCapture(HttpDelivery.class)) {
            assertThat(deliver(delivery, signal(1, "k"))).isInstanceOf(Outcome.Failed.class);
            assertThat(delivery.capacity().total()).isLessThanOrEqualTo(1);
            assertThat(log.lines()).isEmpty();

            receiver.respondWith(_ -> Reply.status(200));
            await().until(() -> delivery.capacity().total() > 0);
            deliver(delivery, signal(1, "k"));
            assertThat(delivery.capacity().total()).isEqualTo(32);
            assertThat(log.lines()).singleElement().asString().startsWith("INFO delivery target recovered");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"retry", "dead"})
    void requeuesSignalWhenTargetRejectsStaleTerm(String clientError) {
        receiver.respondWith(_ -> Reply.status(412));
        var delivery = newDelivery(Map.of("breaker-failures", "1", "client-error", clientError));

        assertThat(deliver(delivery, signal(1, "k"))).isEqualTo(new Outcome.Requeued(Duration.ofSeconds(10)));
        assertThat(checkedTerms).containsExactly(new Term(42));
        assertThat(delivery.capacity().total()).isEqualTo(32);
    }

    @ParameterizedTest
    @ValueSource(strings = {"retry", "dead"})
    void failsSignalWhenTargetRejectsCurrentTerm(String clientError) {
        termConfirmed = true;
        receiver.respondWith(_ -> Reply.status(412));
        var delivery = newDelivery(Map.of("client-error", clientError));
        try (var log = new LogCapture(TermRejections.class)) {
            for (int i = 0; i < 2; i++) {
                assertThat(deliver(delivery, signal(1, "k"))).isInstanceOf(Outcome.Failed.class);
            }

            assertThat(log.lines())
                    .singleElement()
                    .asString()
                    .startsWith("WARN delivery target rejected the current term as stale")
                    .contains(" target=http://");
        }
    }

    @Test
    void doesNotCheckTermForOtherStatuses() {
        receiver.respondWith(_ -> Reply.status(409));

        deliver(newDelivery(Map.of()), signal(1, "k"));

        assertThat(checkedTerms).isEmpty();
    }

    @Test
    void unexpectedErrorCountsAsAttemptAndReleasesSlot() {
        receiver.respondWith(_ -> Reply.status(412));
        termChecksBeforeError = 0;
        var delivery = newDelivery(Map.of(), receiver.url(), 1);

        for (int i = 0; i < 3; i++) {
            assertThat(deliver(delivery, signal(1, "k")))
                    .isInstanceOfSatisfying(
                            Outcome.Failed.class,
                            failed -> assertThat(failed.detail()).contains("nobody foresaw this"));
        }
    }

    private HttpDelivery newDelivery(Map<String, String> settings) {
        return newDelivery(settings, receiver.url(), 32);
    }

    private HttpDelivery newDelivery(Map<String, String> settings, URI url, int maxInFlight) {
        var values = new HashMap<>(SETTINGS);
        values.putAll(settings);
        var config = DeliverySettingsTest.config(values);
        return new HttpDelivery(
                "orders",
                Target.of(url, maxInFlight, config, new DeliveryTimeouts(Map.of(), Map.of()), Tags.empty()),
                config,
                TestDelivery.policies(TestDelivery.withPrefix(values)),
                term -> {
                    checkedTerms.add(term);
                    if (checkedTerms.size() > termChecksBeforeError) {
                        throw new IllegalStateException("nobody foresaw this");
                    }
                    return CompletableFuture.completedStage(termConfirmed);
                },
                () -> true,
                TestDelivery.vertx(),
                System::nanoTime,
                meters);
    }

    private static ClaimedSignal signal(int attempt, String key) {
        return signal(attempt, key, Duration.ofSeconds(1));
    }

    private static ClaimedSignal signal(int attempt, String key, Duration retryAge) {
        return signal(attempt, key, retryAge, Optional.empty());
    }

    static ClaimedSignal signal(int attempt, String key, Duration retryAge, Optional<TraceContext> trace) {
        return new ClaimedSignal(
                new ClaimHandle(UUID.randomUUID(), "me", attempt),
                0,
                "shop",
                key,
                Optional.empty(),
                Optional.of("application/vnd.shop+json"),
                trace,
                Optional.empty(),
                true,
                new SignalBody(BODY),
                Instant.parse("2026-01-02T03:04:05.600999Z"),
                Duration.ofDays(30),
                retryAge,
                Optional.of(new Term(42)));
    }

    private static Outcome deliver(HttpDelivery delivery, ClaimedSignal signal) {
        return join(delivery.deliver(signal, () -> true));
    }

    private static Outcome join(CompletionStage<Outcome> stage) {
        return stage.toCompletableFuture().orTimeout(20, TimeUnit.SECONDS).join();
    }

    private static Duration retryDelay(Outcome outcome) {
        assertThat(outcome).isInstanceOf(Outcome.Failed.class);
        return ((Outcome.Failed) outcome).delay();
    }

    private static String outcomeLabel(Outcome outcome) {
        return switch (outcome) {
            case Outcome.Completed _ -> "completed";
            case Outcome.Failed _ -> "failed";
            case Outcome.Dead _ -> "dead";
            case Outcome.Requeued _ -> "given_back";
        };
    }
}
