package io.incumbent.platform.database.waits;

import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.WeakHashMap;
import org.postgresql.core.BaseConnection;
import org.postgresql.core.TransactionState;

/**
 * Server-side timeouts that are sent with the first statement of each transaction, in the same round trip. Unlike
 * session settings, they work behind a connection pooler.
 */
public record TransactionTimeouts(Duration statement, Duration idle) {

    /**
     * Sets the timeouts. It must be a separate statement before the one that it limits, because PostgreSQL already
     * waits for table locks while it parses a statement. {@code FOR KEY SHARE} makes a pooler send it to the primary.
     */
    public static final String SQL = """
            SELECT set_config('statement_timeout', ?::text, true),
                   set_config('idle_in_transaction_session_timeout', ?::text, true) FOR KEY SHARE""";

    private static final Map<BaseConnection, TransactionTimeouts> BY_CONNECTION =
            Collections.synchronizedMap(new WeakHashMap<>());

    public TransactionTimeouts(Duration timeout) {
        this(timeout, timeout);
    }

    /** Applies these timeouts to the connection's future transactions. This method sends nothing. */
    public void applyTo(Connection connection) throws SQLException {
        BY_CONNECTION.put(connection.unwrap(BaseConnection.class), this);
    }

    /** Like {@link #applyTo}, but closing the returned scope restores the previous timeouts. */
    public Scope applyTemporarilyTo(Connection connection) throws SQLException {
        var physical = connection.unwrap(BaseConnection.class);
        var previous = BY_CONNECTION.put(physical, this);
        return () -> BY_CONNECTION.compute(physical, (_, _) -> previous);
    }

    /**
     * Returns the timeouts that must precede the SQL, if it begins a transaction. A transaction that chooses its
     * isolation level must set its own timeouts, because PostgreSQL rejects that choice after a query.
     */
    public static Optional<TransactionTimeouts> neededBefore(Connection connection, String sql) throws SQLException {
        var physical = connection.unwrap(BaseConnection.class);
        return physical.getTransactionState() == TransactionState.IDLE && !sql.startsWith("SET TRANSACTION")
                ? Optional.ofNullable(BY_CONNECTION.get(physical))
                : Optional.empty();
    }

    /** Returns the values for the parameters of {@link #SQL}. */
    public List<Duration> values() {
        return List.of(statement, idle);
    }

    public interface Scope extends AutoCloseable {
        @Override
        void close();
    }
}
