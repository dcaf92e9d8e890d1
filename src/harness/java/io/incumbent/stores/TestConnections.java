package io.incumbent.stores;

import io.incumbent.platform.database.connection.ConnectionPool.Work;
import io.incumbent.platform.database.sql.Sql;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedDeque;

/**
 * Lends connections to the queries with which tests prepare and inspect a database. Starting a backend costs far more
 * than such a query, so connections to the shared server are reused. Other servers get a new connection each time,
 * because their tests stop them or count their sessions.
 *
 * <p>A pool for each database would exhaust the server, because tests create hundreds of databases and never drop them.
 */
public final class TestConnections {

    private static final int MAX_IDLE = 32;
    private static final Set<String> REUSABLE_URLS = ConcurrentHashMap.newKeySet();
    private static final Deque<Idle> IDLE = new ConcurrentLinkedDeque<>();

    private record Idle(String url, Connection connection) {}

    private TestConnections() {}

    /** Runs the work on a connection that is in the state of a new session. */
    public static <T> T use(String url, Work<T> work) {
        try {
            var connection = borrow(url);
            try {
                return work.run(connection);
            } finally {
                giveBack(url, connection);
            }
        } catch (SQLException e) {
            throw new IllegalStateException(e);
        }
    }

    public static <T> List<T> query(String url, String sql, Sql.RowMapper<T> mapper) {
        return use(url, connection -> {
            try (var statement = connection.createStatement();
                    var rows = statement.executeQuery(sql)) {
                var results = new ArrayList<T>();
                while (rows.next()) {
                    results.add(mapper.read(rows));
                }
                return results;
            }
        });
    }

    static void allowReuse(String url) {
        REUSABLE_URLS.add(url);
    }

    static void forbidReuse(String url) {
        REUSABLE_URLS.remove(url);
    }

    private static Connection borrow(String url) throws SQLException {
        for (var idle : List.copyOf(IDLE)) {
            if (idle.url().equals(url) && IDLE.remove(idle)) {
                if (REUSABLE_URLS.contains(url) && idle.connection().isValid(0)) {
                    return idle.connection();
                }
                idle.connection().close();
            }
        }
        return PostgresServer.connect(url);
    }

    private static void giveBack(String url, Connection connection) throws SQLException {
        if (!REUSABLE_URLS.contains(url) || !reset(connection)) {
            connection.close();
            return;
        }
        IDLE.addFirst(new Idle(url, connection));
        var oldest = IDLE.size() > MAX_IDLE ? IDLE.pollLast() : null;
        if (oldest != null) {
            oldest.connection().close();
        }
    }

    /** Releases everything that the end of the session would release, and returns whether that succeeded. */
    private static boolean reset(Connection connection) {
        try (var statement = connection.createStatement()) {
            connection.setNetworkTimeout(Runnable::run, 0);
            if (!connection.getAutoCommit()) {
                connection.rollback();
                connection.setAutoCommit(true);
            }
            statement.execute("DISCARD ALL");
            return true;
        } catch (SQLException _) {
            return false;
        }
    }
}
