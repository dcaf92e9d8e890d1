package io.incumbent.platform.database.waits;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import java.util.WeakHashMap;
import org.postgresql.core.BaseConnection;
import org.postgresql.core.TransactionState;

/**
 * The marker lock, which shows other instances that a backend works for their group. It is a shared advisory lock that
 * nothing takes exclusively, so nothing ever waits for it. Its two keys are {@link #KEY} and the hash of the group.
 *
 * <p>A direct connection holds the lock for its whole session. Behind a pooler, clients share sessions, so each
 * transaction takes the lock in its first round trip, before any other lock.
 */
public final class GroupMarker {

    /** Spells {@code incu} in ASCII. */
    public static final int KEY = 0x696E_6375;

    /** Takes the lock for one transaction. {@code FOR KEY SHARE} makes a pooler send it to the primary. */
    public static final String SQL = "SELECT pg_try_advisory_xact_lock_shared(?, hashtext(?)) FOR KEY SHARE";

    private static final Map<BaseConnection, String> GROUPS = Collections.synchronizedMap(new WeakHashMap<>());

    private GroupMarker() {}

    /** Marks each future transaction of the connection. This method sends nothing. */
    public static void applyToTransactions(Connection connection, String group) throws SQLException {
        GROUPS.put(connection.unwrap(BaseConnection.class), group);
    }

    /** Returns the group whose marker the next request must take, if that request begins a transaction. */
    public static Optional<String> neededOn(Connection connection) throws SQLException {
        var physical = connection.unwrap(BaseConnection.class);
        return physical.getTransactionState() == TransactionState.IDLE
                ? Optional.ofNullable(GROUPS.get(physical))
                : Optional.empty();
    }
}
