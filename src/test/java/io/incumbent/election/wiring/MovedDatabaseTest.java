package io.incumbent.election.wiring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.incumbent.Extended;
import io.incumbent.election.postgres.AbandonedSignalsCheck;
import io.incumbent.election.postgres.LeadershipStoreFixture;
import io.incumbent.election.redis.OtherDatabaseGuard;
import io.incumbent.election.status.Wait;
import io.incumbent.platform.config.TestConfig;
import io.incumbent.platform.logging.LogCapture;
import io.incumbent.stores.NeedsServers;
import io.incumbent.stores.PostgresServer;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests instances that use a copied or unrelated database, or a database whose election group was renamed. */
@Timeout(120)
@NeedsServers
class MovedDatabaseTest {

    private static final String INSERT_SIGNALS = """
            INSERT INTO signals (id, group_name, source, key, key_use, body_digest, body, received_by)
            SELECT ('01900000-0000-7000-8000-' || lpad(i::text, 12, '0'))::uuid, \
            'old', 'shop', 'k' || i, i % 2, '', '', 'x'
              FROM generate_series(1, 10) i;
            INSERT INTO deliveries (signal, group_name, source, ordering_key, held, status, attempt)
            SELECT id, 'old', 'shop', 'o', key <> 'k1', CASE key WHEN 'k1' THEN 'PROCESSING' ELSE 'QUEUED' END, 1 \
            FROM signals ORDER BY id
            """;

    private static ElectionTestBed testBed;

    @BeforeAll
    static void start() {
        testBed = new ElectionTestBed(
                TestConfig.merged(TestConfig.STABLE_AND_FREQUENT, Map.of("incumbent.election.ttl", "5s")));
    }

    @AfterAll
    static void close() {
        testBed.close();
    }

    @BeforeEach
    void resetTestBed() {
        testBed.connectThrough(UnaryOperator.identity());
        testBed.reset();
    }

    /**
     * Test databases are cloned from one template and share its database ID. A new test database is therefore detected
     * as a copy unless the test changes the ID.
     */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    @Extended
    void prefersStandbyOverInstanceWithDifferentDatabase(boolean isCopy) {
        testBed.start(1);
        var leader = testBed.awaitLeader();
        var url = testBed.postgres().migratedDatabase();
        if (!isCopy) {
            PostgresServer.execute(url, "UPDATE database_identity SET id = gen_random_uuid()");
        }
        try (var log = new LogCapture(OtherDatabaseGuard.class)) {
            testBed.connectThrough(_ -> url);
            var other = testBed.start(1).getLast();
            await("the instance reports the other database")
                    .until(() -> other.state()
                            .waitingFor()
                            .filter(wait -> wait.code().equals(Wait.Code.OTHER_DATABASE.toString()))
                            .isPresent());
            assertThat(log.lines()).hasSize(isCopy ? 1 : 0).allMatch(line -> line.contains("a copy of this one"));

            testBed.connectThrough(UnaryOperator.identity());
            var standby = testBed.start(1).getLast();
            await("the standby sees the leader")
                    .until(() -> standby.state().leader().isPresent());
            leader.crash();

            await("the leader is gone").until(() -> leader.term().isEmpty());
            assertThat(testBed.awaitLeader()).isSameAs(standby);
            standby.stop();
            assertThat(testBed.awaitLeader()).as("the only remaining instance").isSameAs(other);
        }
    }

    @Test
    void logsAbandonedSignalsWithRecoverySql() throws SQLException {
        testBed.execute(INSERT_SIGNALS, """
                INSERT INTO leadership (group_name, term, bid, instance, hostname, elected_at, renewed_at, expires_at)
                VALUES ('old', 7, 'x/1', 'x', 'h', now(), now(), now());
                INSERT INTO signals (id, group_name, source, key, key_use, body_digest, body, received_by)
                SELECT gen_random_uuid(), 'default', source, key, key_use, '', '', 'x' FROM signals \
                WHERE key IN ('k1', 'k2')
                """);
        try (var log = new LogCapture(AbandonedSignalsCheck.class)) {
            var instance = testBed.start(1).getFirst();
            new AbandonedSignalsCheck(instance.connections(), instance.identity()).run();

            assertThat(log.lines()).singleElement().asString().contains("signals=9 group=old");
            testBed.execute(log.lines().getFirst().replaceFirst(".*(?=WITH moved)", ""));
        }
        assertThat(rows("SELECT key FROM signals JOIN deliveries ON signal = id"
                        + " WHERE deliveries.group_name <> 'default'"))
                .as("signals not moved because their key exists in the new group")
                .containsExactly("k2");
        assertThat(rows("SELECT count(*) FROM signals JOIN deliveries USING (group_name) WHERE signal = id"))
                .containsExactly("10");
    }

    private static List<String> rows(String query) {
        return LeadershipStoreFixture.rows(testBed.url(), query);
    }
}
