package io.incumbent.webhook.intake.buffer;

import static io.incumbent.webhook.intake.buffer.AlertInstances.send;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.incumbent.Extended;
import io.incumbent.Seeds;
import io.incumbent.Slice;
import io.incumbent.election.wiring.FenceHold.Point;
import io.incumbent.stores.NeedsServers;
import io.incumbent.webhook.intake.IntakeRequest;
import io.incumbent.webhook.intake.IntakeResult;
import io.incumbent.webhook.intake.IntakeResult.Accepted;
import io.incumbent.webhook.intake.IntakeResult.Duplicate;
import io.incumbent.webhook.intake.IntakeResult.MatchedBy;
import io.incumbent.webhook.intake.IntakeResult.Unavailable;
import io.incumbent.webhook.intake.SenderConnection;
import io.incumbent.webhook.intake.parse.SignalRequests;
import io.incumbent.webhook.intake.pipeline.IntakeFixture;
import io.incumbent.webhook.signal.SignalBody;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the recognition of retries from a custom sender that has no idempotency key and no schedule. */
@NeedsServers
@Extended
class RetriedRequestsTest {
    private static final Map<String, String> SOURCES = Map.of("default.scheme", "none", "default.headers", "X-Name");

    @AutoClose
    private final AlertInstances group = new AlertInstances(Map.of("ordering-pointer", "/device"), SOURCES);

    @Test
    void storesEveryAcknowledgedRequest() {
        List.of("on", "off", "on").forEach(action -> send(group.a, request(action)));

        assertThat(group.queue()).containsExactly("on", "off", "on");
    }

    @Test
    void failedRequestAccountsForOneRetryOnAnyInstance() {
        var original = (Accepted) fail(group.a, request("on"));
        group.advance(290);

        assertThat(send(group.b, request("on"))).isEqualTo(new Duplicate(original.id(), MatchedBy.RESEND));
        assertThat(send(group.b, request("on"))).isInstanceOf(Accepted.class);
    }

    @Test
    void retryAfterThePeriodIsNewSignal() {
        fail(group.a, request("on"));
        group.advance(301);

        assertThat(send(group.a, request("on"))).isInstanceOf(Accepted.class);
    }

    @Test
    void requestWithAnotherQueryIsNoRetry() {
        fail(group.a, request("on", "", "?device=1", Duration.ZERO, () -> true));

        assertThat(send(group.a, request("on", "", "?device=2", Duration.ZERO, () -> true)))
                .isInstanceOf(Accepted.class);
        assertThat(send(group.a, request("on", "", "?device=1", Duration.ZERO, () -> true)))
                .isInstanceOf(Duplicate.class);
    }

    @Test
    void failureThatStoredNothingAccountsForNothing() {
        group.beginOutage();
        assertThat(send(group.a, request("on"))).isEqualTo(new Unavailable());
        group.recover("a");

        assertThat(send(group.a, request("on"))).isInstanceOf(Accepted.class);
    }

    @Test
    void concurrentRequestsAreSeparateEventsAndEachAccountsForRetry() {
        var requests = List.of(request("on"), request("on"));
        requests.forEach(request -> assertThat(submit(group.a, request)).isInstanceOf(Accepted.class));
        requests.forEach(request -> request.successSent().complete(false));

        assertThat(send(group.a, request("on"))).isInstanceOf(Duplicate.class);
        group.recover("a");
        assertThat(send(group.a, request("on"))).isInstanceOf(Duplicate.class);
        assertThat(send(group.a, request("on"))).isInstanceOf(Accepted.class);
    }

    @Test
    void closedConnectionCountsAsFailureBeforeTheResponseIsWritten() {
        var connected = new AtomicBoolean(true);
        submit(group.a, request("on", "", "", Duration.ZERO, connected::get));
        connected.set(false);

        assertThat(send(group.a, request("on"))).isInstanceOf(Duplicate.class);
    }

    /** Without a pause, the request was delayed on its way. */
    @ParameterizedTest
    @CsvSource({"0, 290, 1", "0, 301, 2", "60, 50, 1", "60, 61, 2", "900, 5, 1", "900, 890, 1"})
    void abandonedRequestMatchesItsEarlierRetry(int pauseSeconds, int secondsSinceRetry, int signals) {
        send(group.b, request("on"));
        group.recover("b");
        group.advance(secondsSinceRetry);

        fail(group.a, request("on", "", "", Duration.ofSeconds(pauseSeconds), () -> false));

        assertThat(group.queue()).hasSize(signals);
    }

    @Test
    void abandonedRequestThatIsDiscardedAccountsForNothing() {
        send(group.a, request("on"));
        fail(group.a, request("on", "", "", Duration.ZERO, () -> false));

        assertThat(send(group.a, request("on"))).isInstanceOf(Accepted.class);
        assertThat(group.queue()).containsExactly("on", "on");
    }

    @Test
    void promotionOfSynchronousReplicaCannotUndoConfirmation() {
        group.leader.execute(
                "CREATE TABLE seen (how text)",
                "CREATE FUNCTION see() RETURNS trigger LANGUAGE plpgsql AS"
                        + " 'BEGIN INSERT INTO seen VALUES (current_setting(''synchronous_commit''));"
                        + " RETURN NULL; END'",
                "CREATE CONSTRAINT TRIGGER at_commit AFTER UPDATE OF confirmed ON signal_requests INITIALLY DEFERRED"
                        + " FOR EACH ROW EXECUTE FUNCTION see()");

        send(group.a, request("on"));
        group.recover("a");

        assertThat(group.leader.rows("SELECT how FROM seen")).containsExactly("on");
    }

    @Test
    void requestWhoseWriteIsDelayedMatchesItsRetry() throws Exception {
        var connected = new AtomicBoolean(true);
        var write = group.leader.holdAt(Point.BEFORE_FENCE);
        var original = group.a.submit(request("on", "", "", Duration.ZERO, connected::get));
        write.awaitReached();
        connected.set(false);
        send(group.b, request("on"));
        group.recover("b");

        write.release();
        original.toCompletableFuture().join();
        group.recover("a");

        assertThat(group.queue()).containsExactly("on");
    }

    @Test
    void matchedRequestBecomesSignalInItsPlaceOnceTheSuccessIsRecorded() {
        matchWhileConfirmationIsLate();
        send(group.b, request("off"));
        group.advance(240);

        group.recover("a");

        assertThat(group.queue()).containsExactly("on", "on", "off");
        assertThat(group.leader.rows("""
                SELECT concat_ws(' ', trim(headers, chr(10)), status, now() - received_at > '240 s')
                  FROM signals JOIN deliveries ON signal = id WHERE headers ~ 'second'
                """)).containsExactly("X-Name: second QUEUED t");
        assertThat(group.leader.rows("SELECT key FROM signal_requests WHERE body IS NOT NULL"))
                .isEmpty();
    }

    @Test
    void lateSignalIsDeliverableOnceItsPredecessorHasCompleted() {
        matchWhileConfirmationIsLate();
        group.leader.execute("UPDATE deliveries SET status = 'COMPLETED', attempt = 1, finished_at = now()");
        send(group.b, request("off"));

        group.recover("a");

        assertThat(group.queue()).containsExactly("on", "on", "off");
        assertThat(group.leader.rows("SELECT status || ' ' || held FROM deliveries ORDER BY arrival"))
                .containsExactly("COMPLETED false", "QUEUED false", "QUEUED true");
    }

    @Test
    void lateSignalIsDeadLetterIfLaterSignalHasBegun() {
        matchWhileConfirmationIsLate();
        send(group.b, request("off"));
        group.leader.execute(
                "UPDATE deliveries SET status = 'COMPLETED', attempt = 1, finished_at = now(), held = false");

        group.recover("a");

        assertThat(group.leader.rows("SELECT detail FROM deliveries WHERE status = 'DEAD'"))
                .singleElement()
                .asString()
                .contains("ordering key");
    }

    @Test
    void lateSignalIsDeadLetterOnceThePeriodHasPassed() {
        matchWhileConfirmationIsLate();
        group.advance(24 * 3600);

        group.recover("a");

        assertThat(group.leader.rows("SELECT detail FROM deliveries WHERE status = 'DEAD'"))
                .singleElement()
                .asString()
                .contains("retry period");
    }

    /** Sends two events, of which the second reaches an instance that cannot know that the first has succeeded. */
    private void matchWhileConfirmationIsLate() {
        var first = request("on", "first", "", Duration.ZERO, () -> true);
        group.rejectConfirmations("a");
        send(group.a, first);
        assertThat(send(group.b, request("on", "second", "", Duration.ZERO, () -> true)))
                .isInstanceOf(Duplicate.class);
        group.recover("b");
    }

    /**
     * Senders retry until they are acknowledged, while requests stay open, fail after they were stored, wait in either
     * outage buffer, and are confirmed late.
     */
    @Test
    void storesOneSignalPerEventWhateverTheOrderOfStorage() throws Exception {
        var buffering = new AlertInstances(Map.of("outage-buffer", "10m"), SOURCES);
        try {
            Seeds.forEach(Slice.all() ? 60 : 4, random -> {
                var action = UUID.randomUUID().toString();
                int events = sendUnderFaults(buffering, action, random);
                assertThat(buffering.queue()).filteredOn(action::equals).hasSize(events);
            });
        } finally {
            buffering.close();
        }
    }

    /** Returns the number of events, all of which have been acknowledged. */
    private static int sendUnderFaults(AlertInstances group, String action, RandomGenerator random) {
        var open = new ArrayList<IntakeRequest>();
        int events = 0;
        int awaitingRetry = 0;
        for (int step = 0; step < 30; step++) {
            var name = random.nextBoolean() ? "a" : "b";
            int choice = random.nextInt(12);
            if (choice == 0) {
                group.rejectConfirmations(name);
            } else if (choice == 1) {
                group.leader.execute("INSERT INTO faults VALUES ('" + name + "', 'INSERT')");
            } else if (choice == 2) {
                group.recover(name);
            } else if (choice < 7 && !open.isEmpty()) {
                boolean success = random.nextBoolean();
                open.remove(random.nextInt(open.size())).successSent().complete(success);
                awaitingRetry += success ? 0 : 1;
            } else {
                boolean isRetry = awaitingRetry > 0 && random.nextBoolean();
                awaitingRetry -= isRetry ? 1 : 0;
                events += isRetry ? 0 : 1;
                var request = request(action);
                if (submit(name.equals("a") ? group.a : group.b, request) instanceof Unavailable) {
                    request.successSent().complete(false);
                    awaitingRetry++;
                } else {
                    open.add(request);
                }
            }
        }
        open.forEach(request -> request.successSent().complete(true));
        group.recover("a");
        while (awaitingRetry > 0) {
            awaitingRetry -= send(group.a, request(action)) instanceof Unavailable ? 0 : 1;
        }
        group.recover("b");
        group.recover("a");
        return events;
    }

    private static IntakeResult submit(IntakeFixture instance, IntakeRequest request) {
        return instance.submit(request).toCompletableFuture().join();
    }

    /** Stores a request whose response is never sent, as when the instance is killed. */
    private static IntakeResult fail(IntakeFixture instance, IntakeRequest request) {
        var result = submit(instance, request);
        request.successSent().complete(false);
        return result;
    }

    private static IntakeRequest request(String action) {
        return request(action, "", "", Duration.ZERO, () -> true);
    }

    private static IntakeRequest request(
            String action, String name, String query, Duration unreadFor, BooleanSupplier connected) {
        var head = SignalRequests.head(
                List.of(),
                _ -> List.of(),
                parameter -> parameter.isEmpty() ? List.of(query) : List.of(),
                Optional.empty(),
                () -> List.of(Map.entry("X-Name", name)));
        var body = JsonObject.of("device", "X", "action", action).encode().getBytes(UTF_8);
        var sender = new SenderConnection(() -> unreadFor, connected, Runnable::run);
        return new IntakeRequest(head, new SignalBody(body), sender, new CompletableFuture<>());
    }
}
