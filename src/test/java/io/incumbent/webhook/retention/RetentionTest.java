package io.incumbent.webhook.retention;

import static org.assertj.core.api.Assertions.assertThat;

import io.incumbent.Extended;
import io.incumbent.election.FencedTestLeadership;
import io.incumbent.election.postgres.LeadershipStoreFixture;
import io.incumbent.platform.logging.LogCapture;
import io.incumbent.stores.NeedsServers;
import io.incumbent.stores.PostgresServer;
import io.incumbent.webhook.intake.IntakeResult;
import io.incumbent.webhook.intake.pipeline.IntakeFixture;
import io.incumbent.webhook.signal.SignalIds;
import java.sql.SQLException;
import java.time.Clock;
import java.time.Duration;
import java.util.Map;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
@NeedsServers
@Extended
class RetentionTest {

    private String url = "";
    private FencedTestLeadership leader;

    @BeforeEach
    void setUp() {
        url = LeadershipStoreFixture.create().url;
        leader = FencedTestLeadership.at(url, "a", Duration.ofSeconds(10));
        leader.acquireLeadership();
    }

    @AfterEach
    void close() {
        leader.close();
    }

    @Test
    void deletesOnlyExpiredCompletedSignals() throws Exception {
        insertSignals("done long ago", "orders", 200, "COMPLETED", "now() - interval '8 days'");
        insertSignals("given up long ago", "orders", 200, "DEAD", "now() - interval '8 days'");
        insertSignals("old, done now", "orders", 200, "COMPLETED", "now()");
        insertSignals("old, still waits", "orders", 200, "QUEUED", "NULL");
        insertSignals("of another group", "payments", 200, "COMPLETED", "now() - interval '8 days'");

        assertThat(retention(leader).sweep(_ -> false)).isEqualTo(1);

        var remaining = new String[] {"given up long ago", "of another group", "old, done now", "old, still waits"};
        assertThat(leader.rows("SELECT key FROM signals ORDER BY key")).containsExactly(remaining);
        assertThat(leader.rows("SELECT key FROM signals JOIN deliveries ON signal = id ORDER BY key"))
                .containsExactly(remaining);
        assertThat(leader.rows("SELECT count(*) FROM deliveries")).containsExactly("4");
    }

    @Test
    void deletesOnlyExpiredRequestsOfItsGroup() throws Exception {
        leader.execute("""
                INSERT INTO signal_requests (group_name, source, key, body_digest, arrived_at)
                SELECT group_name, 's', age || n, '', now() - age::interval - n * interval '1 ms'
                  FROM unnest(ARRAY['orders', 'payments']) AS group_name, unnest(ARRAY['6 days', '8 days']) AS age,
                       generate_series(1, 600) AS n
                """);

        new RequestRetention(leader, leader.identity(), IntakeFixture.config(Map.of())).run(_ -> false);

        assertThat(leader.rows("""
                SELECT DISTINCT concat_ws(' ', group_name, left(key, 6)) FROM signal_requests ORDER BY 1
                """)).containsExactly("orders 6 days", "payments 6 days", "payments 8 days");
    }

    @Test
    void deletesOnlyExpiredOperationsWithTheirSignals() throws Exception {
        leader.execute("""
                WITH operations AS (
                    INSERT INTO signal_operations (id, group_name, action, signal_filter, started_at, expires_at)
                    SELECT gen_random_uuid(), 'orders', 'queue-delete', remaining, now(), now() + remaining::interval
                      FROM unnest(ARRAY['-1 hour', '1 hour']) AS remaining RETURNING id)
                INSERT INTO selected_signals SELECT id, n, id, 1, 'DEAD' FROM operations, generate_series(1, 6000) AS n
                """);

        new OperationRetention(leader, leader.identity()).run(_ -> false);

        assertThat(leader.rows("SELECT signal_filter FROM signal_operations")).containsExactly("1 hour");
        assertThat(leader.rows("SELECT count(*) FROM selected_signals")).containsExactly("6000");
    }

    @Test
    void appliesSeparateRetentionToDeadLetters() throws Exception {
        insertSignals("done 8 days ago", "orders", 200, "COMPLETED", "now() - interval '8 days'");
        insertSignals("done 3 days ago", "orders", 200, "COMPLETED", "now() - interval '3 days'");
        insertSignals("dead 3 days ago", "orders", 100, "DEAD", "now() - interval '3 days'");
        insertSignals("dead 4 days ago", "orders", 100, "DEAD", "now() - interval '4 days'");
        insertSignals("dead 1 day ago", "orders", 100, "DEAD", "now() - interval '1 day'");
        var shortDeadRetention = Map.of("dead-retention", "2d");

        try (var log = new LogCapture(Retention.class)) {
            assertThat(retention(leader, shortDeadRetention).sweep(_ -> false)).isEqualTo(3);

            assertThat(log.lines())
                    .containsExactly("INFO deleted signals past their retention period completed=1 dead=2");
        }
        assertThat(leader.rows("SELECT key FROM signals ORDER BY key"))
                .containsExactly("dead 1 day ago", "done 3 days ago");
        assertThat(retention(leader, shortDeadRetention).shortestRetention())
                .as("the shorter retention period determines the sweep interval")
                .isEqualTo(Duration.ofDays(2));
        insertSignals("dead 8 days ago", "orders", 200, "DEAD", "now() - interval '8 days'");
        assertThat(retention(leader, Map.of("dead-retention", "9d")).sweep(_ -> false))
                .isZero();
    }

    @Test
    void deletesManySignalsInBatches() throws Exception {
        int count = 2 * Retention.MAX_BATCH_SIZE + 7;
        insertSignals("k", "orders", 200, "COMPLETED", "now() - interval '8 days'", count);

        assertThat(retention(leader).sweep(_ -> false)).isEqualTo(count);
        assertThat(leader.rows("SELECT id FROM signals")).isEmpty();
        assertThat(leader.rows("SELECT signal FROM deliveries")).isEmpty();
    }

    @Test
    void shutdownStopsSweepAfterCurrentTransaction() throws Exception {
        insertSignals("k", "orders", 200, "COMPLETED", "now() - interval '8 days'", Retention.MAX_BATCH_SIZE + 7);

        assertThat(retention(leader).sweep(_ -> true)).isEqualTo(Retention.MAX_BATCH_SIZE);
    }

    @Test
    void reducesBatchSizeWhenTransactionTimesOut() throws Exception {
        insertSignals("k", "orders", 200, "COMPLETED", "now() - interval '8 days'", 30);
        leader.execute(
                "CREATE FUNCTION slow() RETURNS trigger LANGUAGE plpgsql AS"
                        + " 'BEGIN PERFORM pg_sleep(0.03); RETURN OLD; END'",
                "CREATE TRIGGER slow BEFORE DELETE ON signals FOR EACH ROW EXECUTE FUNCTION slow()");

        try (var successor = FencedTestLeadership.at(url, "b", Duration.ofMillis(500))) {
            successor.acquireLeadership();
            assertThat(retention(successor).sweep(_ -> false)).isEqualTo(30);
        }
    }

    @Test
    void retriesFailedDeleteInNextSweep() throws Exception {
        insertSignals("k", "orders", 200, "COMPLETED", "now() - interval '8 days'", 2);
        leader.execute(
                "CREATE FUNCTION refuse() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN RAISE EXCEPTION ''no''; END'",
                "CREATE TRIGGER refuse BEFORE DELETE ON signals FOR EACH ROW EXECUTE FUNCTION refuse()");

        assertThat(retention(leader).sweep(_ -> false)).isZero();
        leader.execute("DROP TRIGGER refuse ON signals");

        assertThat(retention(leader).sweep(_ -> false)).isEqualTo(2);
    }

    @Test
    void onlyCurrentLeaderDeletesSignals() throws Exception {
        insertSignals("k", "orders", 200, "COMPLETED", "now() - interval '8 days'");
        try (var successor = FencedTestLeadership.at(url, "b")) {
            assertThat(retention(successor).sweep(_ -> false)).isZero();
            successor.acquireLeadership();

            assertThat(retention(leader).sweep(_ -> false)).isZero();
            assertThat(leader.rows("SELECT key FROM signals")).hasSize(1);
            assertThat(retention(successor).sweep(_ -> false)).isOne();
        }
    }

    @Test
    void keyCanBeReusedAfterItsSignalIsDeleted() throws Exception {
        var fixture = IntakeFixture.of(leader, Map.of());
        insertSignals("k", "orders", 200, "COMPLETED", "now() - interval '8 days'");
        assertThat(fixture.sendAndWait("k", "[]")).isInstanceOf(IntakeResult.Conflict.class);

        retention(leader).sweep(_ -> false);

        assertThat(fixture.sendAndWait("k", "[]")).isInstanceOf(IntakeResult.Accepted.class);
    }

    private static Retention retention(FencedTestLeadership instance) {
        return retention(instance, Map.of());
    }

    private static Retention retention(FencedTestLeadership instance, Map<String, String> settings) {
        return new Retention(instance, instance.identity(), IntakeFixture.config(settings));
    }

    private void insertSignals(String key, String group, int hoursOld, String status, String finishedAtSql)
            throws SQLException {
        insertSignals(key, group, hoursOld, status, finishedAtSql, 1);
    }

    private void insertSignals(String key, String group, int hoursOld, String status, String finishedAtSql, int count)
            throws SQLException {
        var clock = Clock.offset(Clock.systemUTC(), Duration.ofHours(-hoursOld));
        var ids = new SignalIds(clock, RandomGenerator.getDefault());
        try (var connection = PostgresServer.connect(url);
                var signal = connection.prepareStatement(
                        "INSERT INTO signals (id, group_name, source, key, body_digest, body, received_by)"
                                + " VALUES (?, ?, 'default', ?, '', '', 'x')");
                var delivery = connection.prepareStatement("INSERT INTO deliveries (signal, group_name, source, status,"
                        + " finished_at) VALUES (?, ?, 'default', ?, " + finishedAtSql + ")")) {
            connection.setAutoCommit(false);
            for (int i = 0; i < count; i++) {
                var id = ids.next();
                signal.setObject(1, id);
                signal.setString(2, group);
                signal.setString(3, count == 1 ? key : key + i);
                signal.addBatch();
                delivery.setObject(1, id);
                delivery.setString(2, group);
                delivery.setString(3, status);
                delivery.addBatch();
            }
            signal.executeBatch();
            delivery.executeBatch();
            connection.commit();
        }
    }
}
