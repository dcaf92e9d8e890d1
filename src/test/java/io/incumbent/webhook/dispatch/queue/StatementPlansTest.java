package io.incumbent.webhook.dispatch.queue;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.incumbent.Extended;
import io.incumbent.election.postgres.LeadershipStoreFixture;
import io.incumbent.platform.config.TestConfig;
import io.incumbent.platform.database.connection.ConnectionPool;
import io.incumbent.platform.database.sql.Sql;
import io.incumbent.platform.database.sql.SqlStatement;
import io.incumbent.stores.NeedsServers;
import io.incumbent.stores.PostgresServer;
import io.incumbent.webhook.dispatch.queue.LowWaterMarks.Mark;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests that query plans stay efficient with misleading table statistics. For example, the statistics may have been
 * collected when no signals were claimed, when only another group had signals, or when the queue was nearly empty.
 */
@NeedsServers
@Extended
class StatementPlansTest {

    /**
     * Matches a plan that compares every claim handle with every claimed signal. Such a join takes seconds for a few
     * thousand rows.
     */
    private static final Pattern QUADRATIC_JOIN = Pattern.compile("Join Filter: .*signal = ");

    @AutoClose
    private static QueueDatabase queue;

    @BeforeAll
    static void start() {
        queue = new QueueDatabase();
        queue.insertSignals(20_000);
    }

    @ParameterizedTest
    @ValueSource(strings = {"SELECT 'never analyzed'", "ANALYZE deliveries"})
    void looksUpSignalsByIdRegardlessOfStatistics(String setupSql) {
        queue.execute(setupSql);
        var statements = Stream.of(
                        "complete",
                        "unblock_after_completed",
                        "settle",
                        "already_settled",
                        "extend_unlocked",
                        "select_held_claims")
                .map(name -> SqlStatement.load("webhook/claimed_signals.sql", name));

        assertThat(statements)
                .allSatisfy(statement -> assertThat(explain(statement))
                        .anyMatch(line -> line.contains("signal = "))
                        .noneMatch(line -> QUADRATIC_JOIN.matcher(line).find()));
    }

    @Test
    void claimOnSmallQueueDoesNotScanTable() throws SQLException {
        try (var smallQueue = smallAnalyzedQueue();
                var connection = PostgresServer.connect(smallQueue.url)) {
            assertThat(countSeqScans(connection, StatementPlansTest::claim)).isZero();
        }
    }

    @Test
    void replansAfterSmallQueueGrows() throws SQLException {
        try (var smallQueue = smallAnalyzedQueue()) {
            var pool = smallQueue.newConnectionPool(UnaryOperator.identity());
            var lookup =
                    SqlStatement.of("SELECT body FROM signals WHERE id = :id").with("id", UUID.randomUUID());
            ConnectionPool.Work<Long> scans = connection -> countSeqScans(connection, lookup::execute);
            for (int i = 0; i < 15; i++) { // enough executions for PostgreSQL to cache a generic plan
                assertThat(pool.withConnection(scans)).isPositive();
            }

            smallQueue.insertSignals(20_000);

            await().pollInterval(Duration.ofMillis(1)).until(() -> pool.withConnection(scans) == 0);
        }
    }

    private static QueueDatabase smallAnalyzedQueue() {
        var smallQueue = new QueueDatabase();
        smallQueue.insertSignals(5);
        smallQueue.execute(
                "ALTER TABLE signals SET (autovacuum_enabled = off)",
                "ALTER TABLE deliveries SET (autovacuum_enabled = off)",
                "ANALYZE");
        return smallQueue;
    }

    static List<SourceSelection> selections() {
        return List.of(
                SourceSelection.ALL,
                SourceSelection.of(List.of("shop")),
                SourceSelection.of(List.of("shop", "other")),
                SourceSelection.except(List.of("other")));
    }

    /** Planning a claim takes longer than running it, so source names as parameters must not prevent plan caching. */
    @ParameterizedTest
    @MethodSource("selections")
    void reusesPlanOfClaim(SourceSelection sources) throws SQLException {
        try (var analyzed = new QueueDatabase()) {
            analyzed.insertSignals(5_000);
            analyzed.execute("ANALYZE signals, deliveries");
            var statement = new ClaimStatement(TestConfig.of(DispatchConfig.class, Map.of()))
                    .build(
                            LeadershipStoreFixture.GROUP,
                            "a",
                            ClaimRequest.of(32).withSources(sources),
                            PausedSources.NONE,
                            Optional.empty(),
                            ClaimLeases.uniform(Duration.ofMinutes(1)),
                            new SizeLimit.InOrder(1 << 20));
            try (var connection = PostgresServer.connect(analyzed.url)) {
                for (int i = 0; i < 15; i++) {
                    assertThat(statement.run(connection, Optional.empty())).hasSize(32);
                }

                var plans = "SELECT generic_plans > 0 AND custom_plans = 0 FROM pg_prepared_statements"
                        + " WHERE strpos(statement, 'due_' || 'fresh') > 0";
                assertThat(Sql.query(connection, plans, row -> row.getBoolean(1)))
                        .containsExactly(true);
            }
        }
    }

    /** {@code SqlStatementsTest} covers all other statements, whose text does not vary. */
    @ParameterizedTest
    @MethodSource("selections")
    void bindsAndRunsEveryVariantOfClaim(SourceSelection sources) throws SQLException {
        var claim = new ClaimStatement(TestConfig.of(DispatchConfig.class, Map.of()));
        var requests = Stream.of(false, true)
                .map(newestFirst -> new ClaimRequest(1, 1, 0, newestFirst).withSources(sources))
                .flatMap(request -> Stream.of(request, request.excluding(Set.of(UUID.randomUUID()))))
                .toList();
        var marks = List.of(Optional.<Mark>empty(), Optional.of(new Mark(Instant.EPOCH, Instant.EPOCH)));

        try (var connection = PostgresServer.connect(queue.url)) {
            connection.setAutoCommit(false);
            for (var request : requests) {
                for (var mark : marks) {
                    for (var limit : List.of(new SizeLimit.InOrder(1 << 20), new SizeLimit.SkipLarger(1 << 20))) {
                        var statement = claim.build(
                                LeadershipStoreFixture.GROUP,
                                "a",
                                request,
                                PausedSources.NONE,
                                mark,
                                ClaimLeases.uniform(Duration.ofMinutes(1)),
                                limit);

                        assertThat(statement
                                        .run(connection, Optional.empty())
                                        .getFirst()
                                        .signals())
                                .hasSize(1);
                        connection.rollback();
                    }
                }
            }
        }
    }

    /** Returns the number of sequential scans of {@code signals} that the work causes. It leaves a transaction open. */
    private static Long countSeqScans(Connection connection, ConnectionPool.Work<?> work) throws SQLException {
        var scanCountSql = "SELECT pg_stat_get_xact_numscans('signals'::regclass)";
        connection.setAutoCommit(false);
        long before = Sql.queryOne(connection, scanCountSql, row -> row.getLong(1));
        work.run(connection);
        return Sql.<Long>queryOne(connection, scanCountSql, row -> row.getLong(1)) - before;
    }

    private static List<ClaimStatement.Claimed> claim(Connection connection) throws SQLException {
        return new ClaimStatement(TestConfig.of(DispatchConfig.class, Map.of()))
                .build(
                        LeadershipStoreFixture.GROUP,
                        "a",
                        ClaimRequest.of(100),
                        PausedSources.NONE,
                        Optional.empty(),
                        ClaimLeases.uniform(Duration.ofMinutes(1)),
                        new SizeLimit.InOrder(1 << 20))
                .run(connection, Optional.empty());
    }

    /**
     * Returns the plan of a statement. Parameters are replaced with literals, because the planner considers their
     * values.
     */
    private static List<String> explain(SqlStatement statement) {
        var literals = Map.of(
                "uuid[]", arrayLiteral("00000000-0000-0000-0000-000000000000"),
                "text[]", arrayLiteral("x"),
                "bytea[]", arrayLiteral("x"),
                "int[]", arrayLiteral("1"),
                "bigint[]", arrayLiteral("1"),
                "bigint", "1",
                "text", "new");
        var sql = statement.toString().replace("? * interval", "1 * interval").replace("], ?)", "], 1)");
        return queue.queryColumn("EXPLAIN "
                + Pattern.compile("\\?(?:::(\\w+(?:\\[])?))?").matcher(sql).replaceAll(parameter -> {
                    var type = Optional.ofNullable(parameter.group(1)).orElse("text");
                    return "'" + literals.get(type) + "'::" + type;
                }));
    }

    private static String arrayLiteral(String element) {
        return "{" + String.join(",", Collections.nCopies(400, element)) + "}";
    }
}
