package io.incumbent.webhook.intake.write;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.counting;
import static java.util.stream.Collectors.groupingBy;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.hamcrest.Matchers.equalTo;

import io.incumbent.election.FencedTestLeadership;
import io.incumbent.election.Term;
import io.incumbent.election.postgres.LeadershipStoreFixture;
import io.incumbent.platform.config.InstanceIdentity;
import io.incumbent.platform.database.sql.Sql;
import io.incumbent.stores.NeedsServers;
import io.incumbent.stores.PostgresServer;
import io.incumbent.webhook.intake.IntakeResult;
import io.incumbent.webhook.intake.IntakeResult.Accepted;
import io.incumbent.webhook.intake.IntakeResult.Duplicate;
import io.incumbent.webhook.intake.IntakeResult.InvalidRequest;
import io.incumbent.webhook.intake.IntakeResult.RejectReason;
import io.incumbent.webhook.intake.IntakeResult.Rejected;
import io.incumbent.webhook.intake.parse.SignalRequests;
import io.incumbent.webhook.intake.pipeline.IntakeFixture;
import io.incumbent.webhook.intake.row.SignalRow;
import io.incumbent.webhook.intake.write.IdempotentInsert.Stored;
import io.incumbent.webhook.signal.SignalIds;
import java.sql.SQLTransientException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
@NeedsServers
class IntakeTest {

    private static final Map<String, String> STORE_ON_STANDBY = Map.of("standby-policy", "store");
    private static final int TIME_ORDERED_UUID_VERSION = 7;

    private static PostgresServer server;
    private static String url;
    private FencedTestLeadership instanceA;
    private FencedTestLeadership instanceB;
    private Term term;

    @BeforeAll
    static void startServer() {
        server = PostgresServer.start();
        url = LeadershipStoreFixture.on(server).url;
    }

    @AfterAll
    static void closeServer() {
        server.close();
    }

    @BeforeEach
    void setUp() {
        instanceA = FencedTestLeadership.at(url, "a");
        instanceB = FencedTestLeadership.at(url, "b");
        instanceA.clearStore();
        instanceA.execute("TRUNCATE signals, deliveries");
        term = instanceA.acquireLeadership();
    }

    @AfterEach
    void close() {
        instanceA.close();
        instanceB.close();
    }

    @Test
    void storesSignalWithDeliveryAndNotifiesListeners() throws Exception {
        var fixture = IntakeFixture.of(instanceA, Map.of());

        assertThat(fixture.sendAndWait("k", "{\"a\": 1}")).isInstanceOfSatisfying(Accepted.class, accepted -> {
            assertThat(accepted.term()).contains(term);
            assertThat(instanceA.rows(
                            "SELECT id, group_name, source, key, convert_from(body, 'UTF8'), content_type, received_by,"
                                    + " received_term FROM signals"))
                    .containsExactly(
                            accepted.id() + " orders default k {\"a\": 1} application/json a " + term.number());
            assertThat(instanceA.rows("SELECT signal, group_name, source, status, held, attempt FROM deliveries"))
                    .containsExactly(accepted.id() + " orders default QUEUED f 0");
        });
        assertThat(fixture.wakeups).hasValue(1);
    }

    @Test
    void duplicateDoesNotOverwriteTraceContext() throws Exception {
        var fixture = IntakeFixture.of(instanceA, Map.of());
        var firstParent = "00-4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7-01";
        var secondParent = "00-11111111111111111111111111111111-2222222222222222-00";

        assertThat(sendWithTrace(fixture, "k", firstParent, "congo=t61rcWkgMzE"))
                .isInstanceOf(Accepted.class);
        assertThat(sendWithTrace(fixture, "k", secondParent, "rojo=1")).isInstanceOf(Duplicate.class);
        assertThat(sendWithTrace(fixture, "malformed", firstParent + "-more", "congo=1"))
                .isInstanceOf(Accepted.class);
        assertThat(sendWithTrace(fixture, "stateless", secondParent, "congo=é")).isInstanceOf(Accepted.class);

        assertThat(instanceA.rows(
                        "SELECT key, coalesce(traceparent, '-'), coalesce(tracestate, '-') FROM signals ORDER BY id"))
                .containsExactly(
                        "k " + firstParent + " congo=t61rcWkgMzE", "malformed - -", "stateless " + secondParent + " -");
    }

    private static IntakeResult sendWithTrace(IntakeFixture fixture, String key, String parent, String state)
            throws Exception {
        var headers = Map.of("webhook-id", List.of(key), "traceparent", List.of(parent), "tracestate", List.of(state));
        return fixture.submit(SignalRequests.of("{}".getBytes(UTF_8), headers))
                .toCompletableFuture()
                .get(30, TimeUnit.SECONDS);
    }

    @Test
    void deduplicatesConcurrentRequestsWithSameKey() throws Exception {
        var fixture = IntakeFixture.of(instanceA, Map.of());

        var results = runConcurrently(
                IntStream.range(0, 32).mapToObj(_ -> fixture).toList(), intake -> intake.sendAndWait("k", "{}"));

        var ids = results.stream().map(IntakeTest::id).distinct().toList();
        assertThat(ids).hasSize(1);
        assertThat(countByType(results)).isEqualTo(Map.of("Accepted", 1L, "Duplicate", 31L));
        assertThat(instanceA.rows("SELECT id FROM signals")).isEqualTo(ids);
        assertThat(instanceA.rows("SELECT signal FROM deliveries")).isEqualTo(ids);
    }

    @Test
    void reportsConflictForSameKeyWithDifferentBody() throws Exception {
        var fixture = IntakeFixture.of(instanceA, Map.of());
        var first = id(fixture.sendAndWait("k", "{\"amount\": 1}"));

        assertThat(fixture.sendAndWait("k", "{\"amount\": 2}"))
                .isInstanceOfSatisfying(
                        IntakeResult.Conflict.class,
                        conflict -> assertThat(conflict.id().toString()).isEqualTo(first));
        assertThat(fixture.sendAndWait("k", "{ \"amount\" :1 }"))
                .as("the same value with different formatting")
                .isInstanceOf(Duplicate.class);
        assertThat(instanceA.rows("SELECT count(*) FROM signals")).containsExactly("1");
    }

    /** Some providers include an attempt counter in the body, so a retry can differ from the original. */
    @Test
    void keyConflictCanBeTreatedAsDuplicate() throws Exception {
        var fixture = IntakeFixture.of(instanceA, Map.of("key-conflict", "duplicate"));
        var first = id(fixture.sendAndWait("k", "{\"attempt\": 1}"));

        assertThat(fixture.sendAndWait("k", "{\"attempt\": 2}"))
                .isEqualTo(new Duplicate(UUID.fromString(first), IntakeResult.MatchedBy.KEY));
        assertThat(instanceA.rows("SELECT convert_from(body, 'UTF8') FROM signals"))
                .containsExactly("{\"attempt\": 1}");
    }

    @Test
    void detectsDuplicateAndConflictWithinOneBatch() throws Exception {
        var insert = TestWriters.newInsert(instanceA, IntakeFixture.config(Map.of()));
        var ids = new SignalIds();
        var rows = List.of("{}", "{}", "[]").stream()
                .map(body -> new SignalRow(
                        ids.next(),
                        SignalRequests.parseValid(SignalRequests.parser(Map.of()), IntakeFixture.request("k", body))))
                .toList();

        var stored =
                instanceA.connections().withConnection(connection -> insert.store(connection, rows, Optional.empty()));

        var first = rows.getFirst().id();
        assertThat(stored)
                .containsExactly(
                        new Stored.Inserted(first), new Stored.SameBody(first), new Stored.DifferentBody(first));
    }

    @Test
    void doesNotPlanInsertAgainForEachSignal() throws Exception {
        var identity = new InstanceIdentity("orders", "web", "host", "1", "nonce", new Random(1));
        var insert = new IdempotentInsert(identity, new BodyKeyUses(identity, IntakeFixture.config(Map.of())));
        var parser = SignalRequests.parser(Map.of());

        try (var connection = PostgresServer.connect(url)) {
            for (int i = 0; i < 20; i++) {
                var signal = SignalRequests.parseValid(parser, IntakeFixture.request("key-" + i, "{}"));
                insert.insertNewStatement(List.of(new SignalRow(new SignalIds().next(), signal)), Optional.empty())
                        .run(connection, term);
            }

            var customPlans = "SELECT custom_plans FROM pg_prepared_statements WHERE statement ~ '^\\s*WITH input'";
            assertThat(Sql.query(connection, customPlans, row -> row.getInt(1))).containsExactly(0);
        }
    }

    @Test
    void unregisteredInstanceStoresNothing() {
        var identity = new InstanceIdentity("orders", "web", "host", "1", "nonce", new Random(1));
        var row = new SignalRow(
                new SignalIds().next(),
                SignalRequests.parseValid(SignalRequests.parser(Map.of()), IntakeFixture.request("k", "{}")));

        assertThatThrownBy(() -> instanceA
                        .connections()
                        .withConnection(connection -> new IdempotentInsert(
                                        identity, new BodyKeyUses(identity, IntakeFixture.config(Map.of())))
                                .store(connection, List.of(row), Optional.empty())))
                .isInstanceOf(SQLTransientException.class)
                .hasMessageContaining("until it is registered");
        assertThat(instanceA.rows("SELECT count(*) FROM signals")).containsExactly("0");
    }

    @Test
    void concurrentBatchesDoNotDeadlock() throws Exception {
        var keys = IntStream.range(0, 60).mapToObj(i -> "k" + i).toList();
        var reversed = new ArrayList<>(keys);
        Collections.reverse(reversed);
        var insert = TestWriters.newInsert(instanceA, IntakeFixture.config(Map.of()));
        var ids = new SignalIds();

        for (int round = 0; round < 15; round++) {
            var prefix = "r" + round;
            var stored = runConcurrently(List.of(keys, reversed), keyOrder -> {
                var rows = keyOrder.stream()
                        .map(key -> new SignalRow(
                                ids.next(),
                                SignalRequests.parseValid(
                                        SignalRequests.parser(Map.of()), IntakeFixture.request(prefix + key, "{}"))))
                        .toList();
                return instanceA.connections().withConnection(connection -> {
                    connection.setAutoCommit(false);
                    var outcomes = insert.store(connection, rows, Optional.empty());
                    connection.commit();
                    return outcomes;
                });
            });
            assertThat(stored.stream().flatMap(List::stream).filter(Stored.Inserted.class::isInstance))
                    .hasSize(60);
        }
    }

    @Test
    void leaderAndStandbyStoreEachKeyOnlyOnce() throws Exception {
        var leader = IntakeFixture.of(instanceA, STORE_ON_STANDBY);
        var standby = IntakeFixture.of(instanceB, STORE_ON_STANDBY);
        var responses = new ArrayList<CompletableFuture<IntakeResult>>();
        for (int i = 0; i < 200; i++) {
            responses.add(leader.send("k" + i, "{}"));
            responses.add(standby.send("k" + i, "{}"));
        }
        var results = responses.stream().map(CompletableFuture::join).toList();

        assertThat(countByType(results)).isEqualTo(Map.of("Accepted", 200L, "Duplicate", 200L));
        assertThat(instanceA.rows("SELECT count(*), count(DISTINCT key) FROM signals"))
                .containsExactly("200 200");
        assertThat(instanceA.rows("SELECT DISTINCT received_by, coalesce(received_term, -1) FROM signals"))
                .isSubsetOf("a " + term.number(), "b -1");
        for (var result : results) {
            if (result instanceof Accepted accepted) {
                // The leader reports its term, and the standby has none.
                assertThat(accepted.term()).isIn(Optional.of(term), Optional.empty());
                assertThat(accepted.id().version()).isEqualTo(TIME_ORDERED_UUID_VERSION);
            }
        }
    }

    @Test
    void standbyStoresOnlySignalsFromNonRetryingSenders() throws Exception {
        assertThat(IntakeFixture.ofSources(instanceB, Map.of("default.retries", "false"))
                        .sendAndWait("k", "{}"))
                .isInstanceOfSatisfying(
                        Accepted.class, accepted -> assertThat(accepted.term()).isEmpty());
        assertThat(IntakeFixture.ofSources(instanceB, Map.of("default.retries", "true"))
                        .sendAndWait("l", "{}"))
                .isInstanceOf(Rejected.class);
        assertThat(instanceA.rows("SELECT key FROM signals")).containsExactly("k");
    }

    @Test
    void deduplicatesByEventIdConfiguredForSource() throws Exception {
        var fixture = IntakeFixture.ofSources(instanceA, Map.of("default.id", "/id", "default.body-window", "0s"));

        assertThat(fixture.sendAndWait("header", "{\"id\": 1, \"attempt\": 1}")).isInstanceOf(Accepted.class);
        assertThat(fixture.sendAndWait("other", "{\"id\": 1, \"attempt\": 1}")).isInstanceOf(Duplicate.class);
        assertThat(fixture.sendAndWait("header", "{\"id\": 1, \"attempt\": 2}")).isInstanceOf(Accepted.class);
    }

    @Test
    void storesUnusualJsonUnchangedAndRecognizesRetries() throws Exception {
        var fixture = IntakeFixture.of(instanceA, Map.of());
        var bodies = List.of(
                "{\"id\": \"\\u0000\"}",
                "{\"id\": \"\\ud800\"}",
                "[\"\\ud800\"]",
                "[\"\\ud801\"]",
                "{\"a\": 1, \"a\": 3}",
                "{\"a\": 2, \"a\": 3}",
                "\uFEFF{}",
                "[".repeat(2000) + "1" + "]".repeat(2000),
                "[".repeat(2000) + "2" + "]".repeat(2000),
                "1e" + "9".repeat(2000));
        var parser = SignalRequests.parser(Map.of("key-pointer", "/id", "ordering-pointer", "/id"));
        var signals = bodies.stream()
                .map(body -> SignalRequests.parseValid(parser, SignalRequests.of(body)))
                .toList();

        assertThat(fixture.writeBatch(signals)).hasOnlyElementsOfType(Accepted.class);
        assertThat(fixture.writeBatch(signals)).hasOnlyElementsOfType(Duplicate.class);
        assertThat(instanceA.rows("SELECT convert_from(body, 'UTF8') FROM signals"))
                .containsExactlyInAnyOrderElementsOf(bodies);
    }

    @Test
    void redactsSecretInDeeplyNestedBody() throws Exception {
        var secret = "only-a-test-secret";
        var fixture =
                IntakeFixture.ofSources(instanceA, Map.of("default.scheme", "tradingview", "default.secret", secret));
        var body = "{\"deep\": " + "[".repeat(2000) + "]".repeat(2000) + ", \"secret\": \"" + secret + "\"}";

        assertThat(fixture.sendAndWait("k", body)).isInstanceOf(Accepted.class);
        assertThat(instanceA.rows("SELECT convert_from(body, 'UTF8') FROM signals"))
                .containsExactly(body.replace(secret, ""));
    }

    @Test
    void countsEarlyRejectionsByReason() throws Exception {
        var withoutAuth = IntakeFixture.of(instanceA, Map.of());
        var withBearerAuth = IntakeFixture.of(
                instanceA, Map.of("authentication", "bearer", "bearer-tokens", "correct-horse-battery"));

        assertThat(withoutAuth.sendAndWait("k", "{")).isInstanceOf(InvalidRequest.Malformed.class);
        assertThat(withBearerAuth.sendAndWait("k", "{}")).isInstanceOf(InvalidRequest.Unauthenticated.class);

        assertThat(withoutAuth.outcomeCount("malformed")).isEqualTo(1);
        assertThat(withBearerAuth.outcomeCount("unauthenticated")).isEqualTo(1);
        assertThat(instanceA.rows("SELECT id FROM signals")).isEmpty();
    }

    @Test
    void standbyRejectsWithoutQueryingDatabase() throws Exception {
        server.pause();
        try {
            assertThat(IntakeFixture.of(instanceB, Map.of()).sendAndWait("k", "{}"))
                    .isEqualTo(new Rejected(RejectReason.NOT_LEADER));
        } finally {
            server.resume();
        }
    }

    @Test
    void deposedLeaderStoresNothingUnderItsOldTerm() throws Exception {
        instanceB.acquireLeadership();

        assertThat(IntakeFixture.of(instanceA, Map.of()).sendAndWait("k", "{}"))
                .isEqualTo(new Rejected(RejectReason.LOST_LEADERSHIP));
        assertThat(instanceA.rows("SELECT * FROM signals")).isEmpty();
        assertThat(IntakeFixture.of(instanceA, STORE_ON_STANDBY).sendAndWait("k", "{}"))
                .as("with standby-policy=store, the signal is stored without a term")
                .isInstanceOfSatisfying(
                        Accepted.class, accepted -> assertThat(accepted.term()).isEmpty());
    }

    @Test
    void storesWithoutTermDuringHandover() throws Exception {
        instanceB.beginHandover();
        var stored = IntakeFixture.of(instanceB, Map.of()).sendAndWait("k", "{}");

        assertThat(stored)
                .isInstanceOfSatisfying(
                        Accepted.class, accepted -> assertThat(accepted.term()).isEmpty());
        assertThat(IntakeFixture.of(instanceA, Map.of()).sendAndWait("k", "{}"))
                .as("the leader recognizes a retry")
                .isInstanceOf(Duplicate.class);
    }

    @Test
    void storesSignalWhoseTermEndsInHandover() throws Exception {
        instanceA.beginHandover();
        instanceB.acquireLeadership();

        assertThat(IntakeFixture.of(instanceA, Map.of()).sendAndWait("k", "{}"))
                .isInstanceOfSatisfying(
                        Accepted.class, accepted -> assertThat(accepted.term()).isEmpty());
    }

    @Test
    void rejectPolicyStoresNothingDuringHandover() throws Exception {
        var settings = Map.of("standby-policy", "reject");
        instanceA.beginHandover();
        instanceB.beginHandover();

        assertThat(IntakeFixture.of(instanceB, settings).sendAndWait("k", "{}"))
                .isEqualTo(new Rejected(RejectReason.NOT_LEADER));
        instanceB.acquireLeadership();
        assertThat(IntakeFixture.of(instanceA, settings).sendAndWait("k", "{}"))
                .isEqualTo(new Rejected(RejectReason.LOST_LEADERSHIP));
        assertThat(instanceA.rows("SELECT * FROM signals")).isEmpty();
    }

    @Test
    void invalidRowDoesNotFailRestOfBatch() throws Exception {
        instanceA.execute("ALTER TABLE signals ADD CONSTRAINT test_bad CHECK (key <> 'bad')");
        try (var lockHolder = PostgresServer.connect(url)) {
            lockHolder.setAutoCommit(false);
            lockHolder.createStatement().execute("LOCK TABLE signals IN EXCLUSIVE MODE");
            var fixture = IntakeFixture.of(instanceA, Map.of("writers", "1"));
            var first = fixture.send("first", "{}");
            await().until(() ->
                    instanceA.rows("SELECT 1 FROM pg_locks WHERE NOT granted").size() == 1);
            var validResponses = IntStream.range(0, 10)
                    .mapToObj(i -> fixture.send("g" + i, "{}"))
                    .toList();
            var invalidResponse = fixture.send("bad", "{}");
            lockHolder.rollback();

            assertThat(first.get(60, TimeUnit.SECONDS)).isInstanceOf(Accepted.class);
            assertThat(invalidResponse.get(60, TimeUnit.SECONDS)).isInstanceOf(InvalidRequest.Malformed.class);
            assertThat(validResponses)
                    .allSatisfy(response ->
                            assertThat(response.get(60, TimeUnit.SECONDS)).isInstanceOf(Accepted.class));
            assertThat(fixture.meters.get("incumbent.signals.group").summary().max())
                    .isEqualTo(11);
        } finally {
            instanceA.execute("ALTER TABLE signals DROP CONSTRAINT test_bad");
        }
    }

    /** Its predecessor may have finished without seeing it, and then only a claim or maintenance can find it. */
    @Test
    void eventuallyNotifiesListenersOfBlockedSignal() throws Exception {
        var fixture = IntakeFixture.of(instanceA, Map.of("ordering-pointer", "/order"));
        fixture.sendAndWait("1", "{\"order\": \"x\"}");
        instanceA.execute("UPDATE deliveries SET due_at = due_at - interval '1 minute'");

        for (int count = 2; count <= 3; count++) {
            fixture.sendAndWait(Integer.toString(count), "{\"order\": \"x\"}");

            await().untilAtomic(fixture.wakeups, equalTo(count));
        }
        assertThat(instanceA.rows("SELECT held FROM deliveries ORDER BY arrival"))
                .containsExactly("f", "t", "t");
    }

    @Test
    void queuesSignalsWithSameOrderingKeyInArrivalOrder() throws Exception {
        var settings = Map.of("ordering-pointer", "/order", "writers", "1");
        var fixture = IntakeFixture.of(instanceA, settings);
        fixture.sendAndWait("1", "{\"order\": \"x\"}");
        instanceA.execute("UPDATE deliveries SET due_at = due_at - interval '1 minute'"); // It is part of a backlog.
        instanceA.connections().withConnection(connection -> {
            var parser = SignalRequests.parser(settings);
            var ids = new SignalIds();
            var rows = List.of("4 x", "2 y", "3 y").stream()
                    .map(keyAndOrder -> new SignalRow(
                            ids.next(),
                            SignalRequests.parseValid(
                                    parser,
                                    IntakeFixture.request(
                                            keyAndOrder.substring(0, 1),
                                            "{\"order\": \"%s\"}".formatted(keyAndOrder.substring(2))))))
                    .toList();
            return TestWriters.newInsert(instanceA, IntakeFixture.config(Map.of()))
                    .store(connection, rows, Optional.empty());
        });
        fixture.sendAndWait("5", "{}");

        assertThat(instanceA.rows(
                        "SELECT s.key, d.held FROM signals s JOIN deliveries d ON d.signal = s.id ORDER BY d.arrival"))
                .containsExactly("1 f", "4 t", "2 f", "3 t", "5 f");
    }

    private static String id(IntakeResult result) {
        return switch (result) {
            case Accepted accepted -> accepted.id().toString();
            case Duplicate duplicate -> duplicate.id().toString();
            case IntakeResult other -> throw new AssertionError("not stored: " + other);
        };
    }

    private static Map<String, Long> countByType(List<IntakeResult> results) {
        return results.stream().collect(groupingBy(result -> result.getClass().getSimpleName(), counting()));
    }

    private interface Task<I, O> {
        O run(I input) throws Exception;
    }

    private static <I, O> List<O> runConcurrently(List<I> inputs, Task<I, O> task) throws Exception {
        var barrier = new CyclicBarrier(inputs.size());
        try (var threads = Executors.newCachedThreadPool()) {
            var futures = new ArrayList<Future<O>>();
            for (var input : inputs) {
                futures.add(threads.submit(() -> {
                    barrier.await(60, TimeUnit.SECONDS);
                    return task.run(input);
                }));
            }
            var results = new ArrayList<O>();
            for (var future : futures) {
                results.add(future.get(30, TimeUnit.SECONDS));
            }
            return results;
        }
    }
}
