package io.incumbent.webhook;

import static io.incumbent.webhook.dispatch.queue.DispatchConfig.Workers.ALL;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.TimeUnit.MINUTES;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import io.incumbent.Extended;
import io.incumbent.election.FencedTestLeadership;
import io.incumbent.platform.database.driver.PostgresFailure;
import io.incumbent.stores.NeedsServers;
import io.incumbent.stores.PostgresServer;
import io.incumbent.stores.TcpProxy;
import io.incumbent.webhook.dispatch.TestDispatcher;
import io.incumbent.webhook.dispatch.queue.ClaimStore;
import io.incumbent.webhook.dispatch.queue.ClaimStore.ClaimResult;
import io.incumbent.webhook.dispatch.queue.ClaimedSignal;
import io.incumbent.webhook.dispatch.queue.Outcome;
import io.incumbent.webhook.dispatch.queue.QueueDatabase;
import io.incumbent.webhook.dispatch.queue.SourceSelection;
import io.incumbent.webhook.intake.IntakeResult;
import io.incumbent.webhook.intake.parse.SignalRequests;
import io.incumbent.webhook.intake.pipeline.IntakeFixture;
import java.security.MessageDigest;
import java.sql.SQLException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Verifies that a link on which a full batch exceeds its time limit still carries every signal. */
@NeedsServers
@Extended
@Timeout(300)
class SlowLinkTest {

    private static final Duration FENCE_LIMIT = Duration.ofSeconds(2);
    private static final int ONE_MEGABIT = 125_000;
    private static final int UNLIMITED = Integer.MAX_VALUE;

    private static final String LASTING_TRANSACTIONS = """
            SELECT pid FROM pg_stat_activity
             WHERE datname = current_database() AND query LIKE '%SELECT s.id, s.body%'
               AND xact_start < clock_timestamp() - interval '1 s'
            """;

    private final PostgresServer server = PostgresServer.shared();
    private final QueueDatabase direct = new QueueDatabase(server);
    private final TcpProxy link = new TcpProxy(server.port());
    private final QueueDatabase remote = new QueueDatabase(direct.url.replace(":" + server.port(), ":" + link.port()));
    private final FencedTestLeadership leader = FencedTestLeadership.at(remote.url, "a", FENCE_LIMIT);

    @AfterEach
    void close() {
        leader.close();
        remote.close();
        link.close();
        direct.close();
    }

    /** The response fits into the socket buffers, so the claim commits, but its lease runs while it is in transit. */
    @Test
    void reducesClaimsThatArriveLate() throws SQLException {
        var claims = remote.worker("a", ALL).claims();
        direct.insertSignalsOfSize(30, 15_000, Optional.empty());
        link.limitRate(ONE_MEGABIT);
        assertThat(claim(claims)).hasSize(30);

        direct.insertSignalsOfSize(30, 15_000, Optional.empty());

        assertThat(claim(claims)).hasSizeBetween(1, 5);
    }

    /** Only headers can make a response so large that it exceeds the socket buffers of the loopback interface. */
    @Test
    void repeatsTimedOutClaimInSmallerPartsUntilLinkRecovers() throws SQLException {
        leader.acquireLeadership();
        var claims = remote.worker("a", leader).claims();
        direct.insertSignals(100);
        direct.execute("UPDATE signals SET headers = 'X-Large: ' || repeat('x', 200000)");
        link.limitRate(2_000_000);

        assertThat(PostgresFailure.of(catchThrowable(() -> claim(claims)))).isEqualTo(PostgresFailure.TIMEOUT);
        await().atMost(1, MINUTES).ignoreExceptions().until(() -> !claim(claims).isEmpty());

        link.limitRate(UNLIMITED);
        direct.execute("DELETE FROM deliveries");
        direct.insertSignalsOfSize(1_000, 1_000, Optional.empty());
        await().atMost(1, MINUTES).until(() -> claim(claims).size() == 100);
    }

    /** The test ends the first read itself, because the time limit of a download is five minutes. */
    @Test
    void repeatsInterruptedReadOfLargeBodyInParts() throws Exception {
        var claims = remote.worker("a", ALL).claims();
        direct.insertSignals(1);
        direct.execute("UPDATE signals SET body ="
                + " (SELECT string_agg(sha256(n::text::bytea), '') FROM generate_series(1, 100000) n)");
        link.limitRate(ONE_MEGABIT);
        var claim = new FutureTask<>(() -> claim(claims));
        Thread.startVirtualThread(claim);
        await().atMost(1, MINUTES)
                .until(() -> !direct.queryColumn(LASTING_TRANSACTIONS).isEmpty());

        direct.execute("SELECT pg_terminate_backend(pid) FROM (" + LASTING_TRANSACTIONS + ") lasting");
        link.limitRate(UNLIMITED);

        var signal = claim.get().getFirst();
        assertThat(signal.isFresh()).isTrue();
        assertThat(HexFormat.of()
                        .formatHex(MessageDigest.getInstance("SHA-256")
                                .digest(signal.body().bytes())))
                .isEqualTo(direct.queryValue("SELECT encode(sha256(body), 'hex') FROM signals"));
    }

    @Test
    void recordsBatchOfOutcomesThatExceedsFenceLimit() {
        leader.acquireLeadership();
        direct.insertSignals(100);
        var response = new CompletableFuture<Outcome>();

        try (var _ = new TestDispatcher(
                remote.worker("a", leader),
                Map.of("incumbent.dispatch.max-in-flight", "100", "incumbent.dispatch.claim-lease", "10m"),
                (_, permission) -> permission.maySend() ? response : completedFuture(new Outcome.Requeued()))) {
            await().atMost(1, MINUTES).until(direct::statusCounts, "PROCESSING=100"::equals);
            link.limitRate(ONE_MEGABIT / 4);
            response.complete(new Outcome.Dead("410", "币".repeat(500)));

            await().atMost(1, MINUTES).until(direct::statusCounts, "DEAD=100"::equals);
        }
    }

    @ParameterizedTest
    @CsvSource({"32, 15000", "1, 480000"})
    void storesBatchThatExceedsFenceLimit(int count, int bytes) {
        leader.acquireLeadership();
        var parser = SignalRequests.parser(Map.of());
        var signals = IntStream.range(0, count)
                .mapToObj(n -> SignalRequests.parseValid(parser, IntakeFixture.request("key-" + n, body(bytes))))
                .toList();
        link.limitRate(ONE_MEGABIT);

        assertThat(IntakeFixture.of(leader, Map.of()).writeWithoutTimeout(signals))
                .hasOnlyElementsOfType(IntakeResult.Accepted.class);

        assertThat(direct.queryColumn("SELECT key FROM signals JOIN deliveries ON signal = id ORDER BY arrival"))
                .isEqualTo(IntStream.range(0, count).mapToObj(n -> "key-" + n).toList());
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void acceptsRepeatedBatchOnceIfItHadCommitted(boolean hasKey) {
        leader.acquireLeadership();
        var request = hasKey ? IntakeFixture.request("key", body(20_000)) : SignalRequests.of(body(20_000));
        var signal = SignalRequests.parseValid(SignalRequests.parser(Map.of()), request);
        link.limitRate(ONE_MEGABIT / 6); // The first attempt lasts long enough to count as a timeout.
        leader.loseNextCommitResponse();

        assertThat(IntakeFixture.of(leader, Map.of()).writeWithoutTimeout(List.of(signal)))
                .singleElement()
                .isInstanceOf(IntakeResult.Accepted.class);

        assertThat(direct.statusCounts()).isEqualTo("QUEUED=1");
    }

    @Test
    void flushesBufferedSignalThatExceedsFenceLimit() {
        leader.acquireLeadership();
        var intake = IntakeFixture.ofSources(
                leader,
                Map.of("outage-buffer", "5m"),
                Map.of("default.scheme", "none", "default.retries", "false"),
                InstantSource.system());
        link.limitRate(ONE_MEGABIT);

        var _ = intake.send("key", body(480_000));

        await().atMost(1, MINUTES).until(direct::statusCounts, "QUEUED=1"::equals);
    }

    private static List<ClaimedSignal> claim(ClaimStore claims) throws SQLException {
        var claimed = (ClaimResult.Claimed) claims.claim("a", 100, SourceSelection.ALL, Duration.ofMinutes(10));
        claims.release(claimed.signals());
        return claimed.signals();
    }

    private static String body(int bytes) {
        return "{\"a\":\"" + "x".repeat(bytes - 8) + "\"}";
    }
}
