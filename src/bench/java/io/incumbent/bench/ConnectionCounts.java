package io.incumbent.bench;

import io.incumbent.platform.database.sql.Sql;
import io.incumbent.stores.PostgresServer;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;

/** Counts the connections of all Incumbent instances on a PostgreSQL server, 20 times per second. */
final class ConnectionCounts implements AutoCloseable {

    private static final String COUNT =
            "SELECT count(*) FROM pg_stat_activity WHERE application_name LIKE 'incumbent%'";

    record Summary(int median, int peak) {

        @Override
        public String toString() {
            return "median " + median + ", peak " + peak;
        }
    }

    private final Connection connection;
    private final List<Integer> samples = new ArrayList<>();
    private final ScheduledExecutorService executor = Executors.newSingleThreadScheduledExecutor();
    private final ScheduledFuture<?> sampling;

    /** @param url a database that the instances do not use, so that sampling does not affect their statistics */
    ConnectionCounts(String url) throws SQLException {
        connection = PostgresServer.connect(url);
        sampling = executor.scheduleWithFixedDelay(this::sample, 0, 50, TimeUnit.MILLISECONDS);
    }

    private synchronized void sample() {
        try {
            samples.add(Sql.queryOne(connection, COUNT, row -> row.getInt(1)));
        } catch (SQLException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Summarizes the samples that were taken since the previous call. */
    synchronized Summary next() {
        if (sampling.isDone()) {
            throw new IllegalStateException("failed to count the connections", sampling.exceptionNow());
        }
        sample();
        var sorted = samples.stream().sorted().toList();
        samples.clear();
        return new Summary(sorted.get(sorted.size() / 2), sorted.getLast());
    }

    @Override
    public void close() throws SQLException {
        executor.close();
        connection.close();
    }
}
