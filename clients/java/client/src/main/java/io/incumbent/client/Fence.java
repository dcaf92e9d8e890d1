package io.incumbent.client;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/** The call of {@code incumbent_fence} for one term. This class is for framework modules. */
public final class Fence {

    /** The SQLSTATEs for a missing schema and a missing function. */
    private static final Set<String> NOT_INSTALLED = Set.of("3F000", "42883");

    /**
     * Rolling back to the savepoint releases the fence's lock and restores the timeout settings, but it does not
     * restore the timer of transaction_timeout, which exists in PostgreSQL 17 and later. If the caller has no timer,
     * the fence's timer is therefore canceled. Otherwise, the setting is lowered, which does not affect a running timer
     * and keeps the fence from replacing it. Assigning the current value first ensures that the timer is running.
     */
    private static final String PROBE = """
            SAVEPOINT incumbent_probe;
            SELECT set_config('transaction_timeout', timeout, true), set_config('transaction_timeout', '1ms', true)
              FROM current_setting('transaction_timeout', true) timeout WHERE timeout <> '0';
            %s;
            SELECT set_config('transaction_timeout', '0', true)
             WHERE current_setting('transaction_timeout', true) <> '1ms';
            ROLLBACK TO SAVEPOINT incumbent_probe;
            RELEASE SAVEPOINT incumbent_probe""";

    private final Grant grant;
    private final String schema;
    private long uses;

    Fence(Grant grant, String schema) {
        this.grant = grant;
        this.schema = schema;
    }

    /** Returns the fence of the {@code @LeaderOnly(fenced = true)} method that is running on this thread. */
    public static Optional<Fence> current() {
        return ThreadBinding.FENCE.get();
    }

    /**
     * Keeps the next term from being issued until the connection's transaction ends.
     *
     * @throws StaleTermException if the term has ended
     */
    public void check(Connection connection) throws SQLException {
        execute(connection, call());
    }

    /** Returns whether the fence works at the isolation level of the connection's transaction. */
    public boolean supportsIsolationOf(Connection connection) throws SQLException {
        return grant.simulated() || connection.getTransactionIsolation() <= Connection.TRANSACTION_READ_COMMITTED;
    }

    /**
     * Fails as {@link #check} does, but keeps no lock and starts no time limit, so it does not protect the commit. It
     * takes one round trip, so a client that stalls cannot hold the lock.
     */
    void probe(Connection connection) throws SQLException {
        execute(connection, PROBE.formatted(call()));
    }

    private String call() {
        var quotedSchema = '"' + schema.replace("\"", "\"\"") + '"';
        return "SELECT " + quotedSchema + ".incumbent_fence(?, ?)";
    }

    private void execute(Connection connection, String sql) throws SQLException {
        if (connection.getAutoCommit()) {
            throw new SQLException("The work of a fenced transaction enabled autocommit, so its writes were committed"
                    + " without the fence. Remove the call to setAutoCommit.");
        }
        if (grant.simulated()) {
            return;
        }
        try (var statement = connection.prepareStatement(sql)) {
            statement.setString(1, grant.group());
            statement.setLong(2, grant.number());
            statement.execute();
        } catch (SQLException e) {
            throw explain(e);
        }
    }

    /** Reports that this fence covers a read-write transaction. A fenced method that has none gets a warning. */
    public synchronized void markUsed() {
        uses++;
    }

    synchronized long uses() {
        return uses;
    }

    /** Fences are equal if they make the same call, so that a transaction needs to check only one of them. */
    @Override
    public boolean equals(Object other) {
        return other instanceof Fence fence && grant.equals(fence.grant) && schema.equals(fence.schema);
    }

    @Override
    public int hashCode() {
        return Objects.hash(grant, schema);
    }

    private SQLException explain(SQLException error) {
        var state = String.valueOf(error.getSQLState());
        if (NOT_INSTALLED.contains(state)) {
            return new SQLException(
                    "The transaction cannot be fenced, because its database has no incumbent_fence in the schema "
                            + schema + ". Use a data source that connects to Incumbent's database. If the schema is"
                            + " wrong, upgrade the instance, or pass the schema to Term.fenced.",
                    state,
                    error);
        }
        return StaleTermException.SQL_STATE.equals(state) ? new StaleTermException(error) : error;
    }
}
