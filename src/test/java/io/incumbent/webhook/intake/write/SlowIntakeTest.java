package io.incumbent.webhook.intake.write;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.TimeUnit.MINUTES;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.incumbent.Extended;
import io.incumbent.election.FencedTestLeadership;
import io.incumbent.election.wiring.FenceHold.Point;
import io.incumbent.platform.auth.Sha256;
import io.incumbent.stores.NeedsServers;
import io.incumbent.stores.PostgresServer;
import io.incumbent.stores.TcpProxy;
import io.incumbent.webhook.intake.IntakeRequest;
import io.incumbent.webhook.intake.IntakeResult;
import io.incumbent.webhook.intake.IntakeResult.Accepted;
import io.incumbent.webhook.intake.IntakeResult.Conflict;
import io.incumbent.webhook.intake.IntakeResult.Duplicate;
import io.incumbent.webhook.intake.IntakeResult.Unavailable;
import io.incumbent.webhook.intake.parse.SignalRequests;
import io.incumbent.webhook.intake.pipeline.IntakeFixture;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.concurrent.FutureTask;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Verifies that senders make progress although the link to PostgreSQL is too slow to respond to them in time. */
@NeedsServers
@Extended
@Timeout(300)
class SlowIntakeTest {

    private static final int ONE_MEGABIT = 125_000;

    private final PostgresServer server = PostgresServer.shared();
    private final String url = server.migratedDatabase("LATIN1");
    private final TcpProxy link = new TcpProxy(server.port());
    private final FencedTestLeadership leader =
            FencedTestLeadership.at(url.replace(":" + server.port(), ":" + link.port()), "a", Duration.ofSeconds(2));
    private final FencedTestLeadership direct = FencedTestLeadership.at(url, "b");

    @AfterEach
    void close() {
        leader.close();
        direct.close();
        link.close();
    }

    /** Every other sender has no key. In the last case, each batch is fast enough, but the backlog is too long. */
    @ParameterizedTest
    @CsvSource({"4, 200000, 125000, store, 100", "2, 3000000, 1000000, retry, 100", "24, 60000, 100000, store, 1"})
    void acknowledgesEverySenderThatKeepsResending(int senders, int bytes, int rate, String policy, String batchSize)
            throws Exception {
        leader.acquireLeadership();
        var intake = IntakeFixture.of(
                leader, Map.of("standby-policy", policy, "ordering-pointer", "/sender", "batch-size", batchSize));
        link.limitRate(rate);

        var tasks = IntStream.range(0, senders)
                .mapToObj(sender -> new FutureTask<>(() -> {
                    sendUntilAcknowledged(intake, sender % 2 == 0 ? "first-" + sender : "", body(sender, bytes));
                    sendUntilAcknowledged(intake, sender % 2 == 0 ? "second-" + sender : "", body(sender, 100));
                    return true;
                }))
                .toList();
        tasks.forEach(Thread::startVirtualThread);
        for (var task : tasks) {
            task.get();
        }

        awaitIdle(intake);
        for (int sender = 0; sender < senders; sender++) {
            assertThat(storedBodies(sender)).containsExactly(hash(body(sender, bytes)), hash(body(sender, 100)));
        }
    }

    @Test
    void acknowledgesResendWhoseKeyTheDatabaseCannotEncode() {
        leader.acquireLeadership();
        var intake = IntakeFixture.of(leader, Map.of("key-pointer", "/id"));
        var body = "{\"id\":\"币\"," + body(0, 320_000).substring(1);
        assertThat(send(IntakeFixture.of(direct, Map.of("key-pointer", "/id", "standby-policy", "store")), "", body))
                .isInstanceOf(Accepted.class);
        link.limitRate(ONE_MEGABIT);

        sendUntilAcknowledged(intake, "", body);

        assertThat(direct.rows("SELECT count(*) FROM signals")).containsExactly("1");
    }

    /** The other instance has not recorded its successes yet, so the equal events look like resends. */
    @Test
    void apparentResendsBecomeSignalsWithTheirOwnBytes() throws Exception {
        var slow = slowIntake();
        var other = intake(direct, "store");
        var bodies = List.of(body(1, 40_000), body(2, 40_000));
        var originals = bodies.stream().map(SignalRequests::of).toList();
        originals.forEach(request -> assertThat(submit(other, request)).isInstanceOf(Accepted.class));

        assertThat(send(slow, "", bodies.getFirst())).isInstanceOf(Duplicate.class);
        assertThat(send(slow, "", " " + bodies.getLast())).isInstanceOf(Duplicate.class);
        originals.forEach(request -> request.successSent().complete(true));

        awaitIdle(slow);
        awaitIdle(other);
        assertThat(storedBodies(1)).containsExactly(hash(bodies.getFirst()), hash(bodies.getFirst()));
        assertThat(storedBodies(2)).containsExactly(hash(bodies.getLast()), hash(" " + bodies.getLast()));
    }

    @Test
    void equalBodyOrKeyAloneMakesNoDuplicate() throws Exception {
        var body = body(1, 1_000_000);
        var slow = slowIntake();

        assertThat(send(slow, "first", body)).isInstanceOf(Conflict.class);
        // Its success is not recorded, but this instance knows that the request has not failed.
        assertThat(submit(slow, SignalRequests.of(body(2, 100)))).isInstanceOf(Accepted.class);
        var padded = " ".repeat(40_000) + body(2, 100);
        assertThat(send(slow, "", padded)).isInstanceOf(Accepted.class);

        assertThat(storedBodies(1)).isEmpty();
        assertThat(storedBodies(2)).containsExactly(hash(body(2, 100)), hash(padded));
    }

    /** The lock watch would end an upload that made another statement wait. */
    @Test
    void uploadDoesNotBlockOtherInstances() throws Exception {
        var slow = slowIntake();
        link.limitRate(ONE_MEGABIT / 4);
        var upload = slow.submit(SignalRequests.of(body(1, 2_000_000)));
        assertThat(upload.toCompletableFuture().join()).isEqualTo(new Unavailable());

        assertThat(send(intake(direct, "store"), "", body(2, 100))).isInstanceOf(Accepted.class);

        link.limitRate(Integer.MAX_VALUE);
        awaitIdle(slow);
        assertThat(storedBodies(1)).containsExactly(hash(body(1, 2_000_000)));
    }

    /** Returns the leader's intake after a write that has outlasted its request, so that it expects a slow link. */
    private IntakeFixture slowIntake() throws Exception {
        leader.acquireLeadership();
        var intake = intake(leader, "store");
        var hold = leader.holdAt(Point.BEFORE_FENCE);
        var response = intake.send("first", body(0, 20_000));
        hold.awaitReached();
        assertThat(response.join()).isEqualTo(new Unavailable());
        hold.release();
        awaitIdle(intake);
        return intake;
    }

    private static IntakeFixture intake(FencedTestLeadership instance, String policy) {
        return IntakeFixture.of(instance, Map.of("standby-policy", policy, "ordering-pointer", "/sender"));
    }

    private static void sendUntilAcknowledged(IntakeFixture intake, String key, String body) {
        await().pollInSameThread().atMost(1, MINUTES).until(() -> isSuccess(send(intake, key, body)));
    }

    /** @param key empty for a request without a key */
    private static IntakeResult send(IntakeFixture intake, String key, String body) {
        var request = key.isEmpty() ? SignalRequests.of(body) : IntakeFixture.request(key, body);
        var result = submit(intake, request);
        request.successSent().complete(isSuccess(result));
        return result;
    }

    private static IntakeResult submit(IntakeFixture intake, IntakeRequest request) {
        return intake.submit(request).toCompletableFuture().join();
    }

    private static boolean isSuccess(IntakeResult result) {
        return result instanceof Accepted || result instanceof Duplicate;
    }

    private static void awaitIdle(IntakeFixture intake) {
        await().atMost(1, MINUTES).until(() -> intake.pendingRequests() == 0 && intake.confirmations.pending() == 0);
    }

    private List<String> storedBodies(int sender) {
        return direct.rows("SELECT encode(sha256(body), 'hex') FROM signals JOIN deliveries ON signal = id"
                + " WHERE ordering_key = 's" + sender + "' ORDER BY arrival");
    }

    private static String hash(String body) {
        return HexFormat.of().formatHex(Sha256.of(body.getBytes(UTF_8)));
    }

    /** No two parts of the body are equal, so their order matters. */
    private static String body(int sender, int bytes) {
        var text = IntStream.range(0, bytes / 10)
                .mapToObj(n -> Integer.toString(1_000_000_000 + n))
                .collect(Collectors.joining());
        return "{\"sender\":\"s" + sender + "\",\"text\":\"" + text + "\"}";
    }
}
