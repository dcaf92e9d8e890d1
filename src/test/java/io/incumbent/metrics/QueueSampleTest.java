package io.incumbent.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import io.incumbent.stores.NeedsServers;
import io.incumbent.stores.PostgresServer;
import io.incumbent.webhook.query.QueueCounts;
import java.net.URL;
import java.sql.SQLException;
import org.junit.jupiter.api.Test;

@NeedsServers
class QueueSampleTest {

    private static final String URL = PostgresServer.shared().migratedDatabase();

    @Test
    void countsEachStateWithinGroup() throws SQLException {
        PostgresServer.execute(URL, "TRUNCATE deliveries");
        insert("orders", 3, "'QUEUED', false, NULL", "0, now() - interval '7 minutes', NULL");
        insert("orders", 2, "'FAILED', false, NULL", "1, now() + interval '1 hour', NULL");
        insert("orders", 4, "'PROCESSING', false, NULL", "1, now() + interval '1 hour', NULL");
        insert("orders", 1, "'PROCESSING', false, NULL", "1, now() - interval '1 minute', NULL");
        insert("orders", 1, "'QUEUED', true, 'k'", "0, now() - interval '1 hour', NULL");
        insert("orders", 2, "'DEAD', false, NULL", "9, now() - interval '1 day', now()");
        insert("orders", 5, "'COMPLETED', false, NULL", "1, now() - interval '1 day', now()");
        insert("others", 8, "'QUEUED', false, NULL", "0, now() - interval '1 day', NULL");

        var sample = read().queue();

        assertThat(sample.queued()).isEqualTo(3);
        assertThat(sample.failed()).isEqualTo(2);
        assertThat(sample.processing()).isEqualTo(4);
        assertThat(sample.expiredClaims()).isEqualTo(1);
        assertThat(sample.held()).isEqualTo(1);
        assertThat(sample.dead()).isEqualTo(2);
        assertThat(sample.oldestDueSeconds()).isBetween(7 * 60.0, 60 * 60.0);
    }

    /**
     * An instance without recent heartbeats no longer counts as stale once it has a replacement. A replacement is any
     * instance that started after the last heartbeat, even if the replacement has since stopped too.
     */
    @Test
    void replacedAndDrainedInstancesAreNotStale() throws SQLException {
        var insertInstancesSql = """
                INSERT INTO instance_metadata \
                (can_consent, instance, group_name, hostname, version, started_at, last_heartbeat_at, candidacy)
                SELECT false, name, 'orders', 'h', '1', \
                now() - started * interval '1 min', now() - seen * interval '1 min', candidacy
                  FROM (VALUES %s) i (name, started, seen, candidacy)
                """;
        try {
            PostgresServer.execute(
                    URL,
                    insertInstancesSql.formatted(
                            "('a', 90, 0, 'standing'), ('left', 90, 60, 'draining'), ('killed', 90, 50, 'standing'),"
                                    + " ('killed again', 49, 40, 'standing')"));
            assertThat(read().stale()).isEqualTo(1);

            PostgresServer.execute(URL, insertInstancesSql.formatted("('new', 39, 0, 'standing')"));
            assertThat(read().stale()).isZero();

            PostgresServer.execute(
                    URL,
                    insertInstancesSql.formatted(
                            "('b', 30, 20, 'standing'), ('c', 30, 20, 'standing'), ('d', 10, 0, 'standing')"));
            assertThat(read().stale()).isEqualTo(1);
        } finally {
            PostgresServer.execute(URL, "TRUNCATE instance_metadata");
        }
    }

    @Test
    void reportsZeroCountsForEmptyQueue() throws SQLException {
        PostgresServer.execute(URL, "TRUNCATE deliveries");

        var sample = read();
        assertThat(sample.connectionsAvailable()).isPositive();
        assertThat(sample)
                .isEqualTo(new QueueSample(
                        new QueueCounts(sample.queue().asOf(), 0, 0, 0, 0, 0, 0, 0),
                        0,
                        0,
                        0,
                        0,
                        sample.connectionsAvailable()));
    }

    @Test
    void capsCountsAtLimit() throws SQLException {
        PostgresServer.execute(URL, "TRUNCATE deliveries");
        insert("orders", QueueCounts.MAX_COUNT + 5, "'QUEUED', false, NULL", "0, now(), NULL");

        assertThat(read().queue().queued()).isEqualTo(QueueCounts.MAX_COUNT);
    }

    private static QueueSample read() throws SQLException {
        try (var connection = PostgresServer.connect(URL)) {
            return QueueSample.read(connection, "orders");
        }
    }

    /**
     * Inserts {@code count} deliveries.
     *
     * @param state the SQL values for {@code status}, {@code held} and {@code ordering_key}
     * @param times the SQL values for {@code attempt}, {@code due_at} and {@code finished_at}
     */
    private static void insert(String group, int count, String state, String times) {
        PostgresServer.execute(URL, """
                INSERT INTO deliveries
                    (signal, group_name, source, status, held, ordering_key, attempt, due_at, finished_at)
                SELECT gen_random_uuid(), '%s', 'shop', %s, %s FROM generate_series(1, %d)
                """.formatted(group, state, times, count));
    }
}
