package io.incumbent.process.outages;

import static org.assertj.core.api.Assertions.assertThat;

import io.incumbent.stores.PostgresServer;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Instant;
import java.util.Map;
import java.util.TreeMap;

/** Observes the only group of a database as the superuser. All times come from the database's clock. */
final class FailoverObserver implements AutoCloseable {

    /** A transaction that has outlasted the cut by a second is not merely waiting for a packet in transit. */
    private static final String STUCK_BACKENDS = """
            SELECT pid,
                   concat_ws('/', CASE WHEN application_name LIKE '%JDBC%' THEN 'application' ELSE 'instance' END,
                             split_part(state, ' ', 1), wait_event,
                             (SELECT 'locking' FROM pg_locks l
                               WHERE l.pid = a.pid AND locktype = 'advisory' AND objsubid = 1 AND granted LIMIT 1),
                             round(extract(epoch FROM now() - cut), 1) || 's')
              FROM pg_stat_activity a, CAST(? AS timestamptz) cut
             WHERE wait_event IN ('ClientRead', 'ClientWrite') AND xact_start < cut AND now() > cut + interval '1 s'
            """;

    /** The row of the leadership table, and the time at which it was read. */
    record Leader(long term, String hostname, Instant electedAt, Instant renewedAt, Instant readAt) {}

    private final Connection connection;

    FailoverObserver(String url) throws SQLException {
        connection = PostgresServer.connect(url);
    }

    int serverVersion() throws SQLException {
        return connection.getMetaData().getDatabaseMajorVersion();
    }

    Leader leader() throws SQLException {
        try (var statement = connection.createStatement();
                var row = statement.executeQuery("SELECT *, now() FROM incumbent.leadership")) {
            assertThat(row.next()).as("a term has been issued").isTrue();
            return new Leader(
                    row.getLong("term"),
                    row.getString("hostname"),
                    row.getTimestamp("elected_at").toInstant(),
                    row.getTimestamp("renewed_at").toInstant(),
                    row.getTimestamp("now").toInstant());
        }
    }

    /** Describes, by process ID, the backends that wait for their client in a transaction from before the cut. */
    Map<Integer, String> stuckBackends(Instant cut) throws SQLException {
        try (var statement = connection.prepareStatement(STUCK_BACKENDS)) {
            statement.setString(1, cut.toString());
            var backends = new TreeMap<Integer, String>();
            try (var rows = statement.executeQuery()) {
                while (rows.next()) {
                    backends.put(rows.getInt(1), rows.getString(2));
                }
            }
            return backends;
        }
    }

    @Override
    public void close() throws SQLException {
        connection.close();
    }
}
