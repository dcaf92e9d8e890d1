package io.incumbent.platform.database.driver;

import java.sql.SQLException;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.postgresql.util.PSQLException;

/**
 * Classifies PostgreSQL error codes (SQLSTATE). The constant names follow the appendix "PostgreSQL Error Codes" in the
 * PostgreSQL manual. An error without a code means that the server did not respond, so it is treated as a lost
 * connection.
 */
public final class SqlStates {

    // The first two characters of a state identify its class.
    private static final String CLASS_CONNECTION_EXCEPTION = "08";
    private static final String CLASS_DATA_EXCEPTION = "22";
    private static final String CLASS_INTEGRITY_CONSTRAINT_VIOLATION = "23";
    private static final String CLASS_INSUFFICIENT_RESOURCES = "53";
    private static final String CLASS_PROGRAM_LIMIT_EXCEEDED = "54";
    private static final String CLASS_OPERATOR_INTERVENTION = "57";
    private static final String CLASS_SYSTEM_ERROR = "58";
    private static final String CLASS_INTERNAL_ERROR = "XX";

    /** The common prefix of the states with which the server terminates or rejects a session. */
    private static final String SESSION_TERMINATED_PREFIX = "57P";

    public static final String UNABLE_TO_CONNECT = "08001";
    static final String CONNECTION_REJECTED = "08004";
    static final String PROTOCOL_VIOLATION = "08P01";
    static final String UNTRANSLATABLE_CHARACTER = "22P05";
    static final String UNIQUE_VIOLATION = "23505";
    public static final String READ_ONLY_SQL_TRANSACTION = "25006";
    static final String IDLE_IN_TRANSACTION_SESSION_TIMEOUT = "25P03";
    static final String TRANSACTION_TIMEOUT = "25P04";
    static final String INVALID_AUTHORIZATION_SPECIFICATION = "28000";
    static final String INVALID_PASSWORD = "28P01";
    static final String INVALID_CATALOG_NAME = "3D000";
    public static final String INVALID_SCHEMA_NAME = "3F000";
    static final String DEADLOCK_DETECTED = "40P01";
    public static final String INSUFFICIENT_PRIVILEGE = "42501";
    static final String UNDEFINED_COLUMN = "42703";
    static final String UNDEFINED_TABLE = "42P01";
    static final String DISK_FULL = "53100";
    static final String OUT_OF_MEMORY = "53200";
    static final String TOO_MANY_CONNECTIONS = "53300";
    static final String LOCK_NOT_AVAILABLE = "55P03";
    public static final String QUERY_CANCELED = "57014";
    static final String ADMIN_SHUTDOWN = "57P01";
    static final String CRASH_SHUTDOWN = "57P02";
    static final String CANNOT_CONNECT_NOW = "57P03";
    static final String IDLE_SESSION_TIMEOUT = "57P05";

    /** Reported by the JDBC driver, never by the server. */
    static final String UNEXPECTED_DRIVER_ERROR = "99999";

    private SqlStates() {}

    /**
     * Returns whether the connection is unusable because it was lost or its server is now a standby. Other connections
     * in the pool may be affected too.
     */
    public static boolean isConnectionLost(SQLException e) {
        return isConnectionException(state(e))
                || hasPrefix(e, SESSION_TERMINATED_PREFIX)
                || isAnyOf(e, READ_ONLY_SQL_TRANSACTION);
    }

    /** Returns whether this is an error that a session gets after its role has been dropped. */
    public static boolean mayBeDroppedRole(SQLException e) {
        return isAnyOf(e, INSUFFICIENT_PRIVILEGE, UNDEFINED_TABLE);
    }

    /**
     * Returns whether a retry may succeed without operator action. This covers deadlocks, timeouts, a standby that may
     * be promoted, and a server that is unreachable, starting, stopping or low on resources.
     */
    public static boolean isTransient(SQLException e) {
        return isConnectionException(state(e))
                || hasPrefix(e, CLASS_INSUFFICIENT_RESOURCES, CLASS_OPERATOR_INTERVENTION)
                || isAnyOf(
                        e,
                        READ_ONLY_SQL_TRANSACTION,
                        IDLE_IN_TRANSACTION_SESSION_TIMEOUT,
                        TRANSACTION_TIMEOUT,
                        LOCK_NOT_AVAILABLE,
                        DEADLOCK_DETECTED);
    }

    /** Returns whether the server canceled the statement because of a statement, lock or transaction timeout. */
    public static boolean isTimeout(SQLException e) {
        return isAnyOf(e, QUERY_CANCELED, LOCK_NOT_AVAILABLE, TRANSACTION_TIMEOUT);
    }

    /** Returns whether a time limit other than the lock timeout, or the loss of its session, has ended the work. */
    static boolean isInterrupted(SQLException e) {
        return (hasPrefix(e, CLASS_CONNECTION_EXCEPTION) && mayHaveCommitted(e))
                || isAnyOf(e, QUERY_CANCELED, TRANSACTION_TIMEOUT, IDLE_IN_TRANSACTION_SESSION_TIMEOUT, ADMIN_SHUTDOWN);
    }

    public static boolean isLockTimeout(SQLException e) {
        return isAnyOf(e, LOCK_NOT_AVAILABLE);
    }

    /**
     * Returns whether a value in the statement caused the error, so that a retry would fail again. The value is
     * invalid, violates a constraint, or exceeds a PostgreSQL limit such as the size of an index row.
     */
    public static boolean isDataError(SQLException e) {
        return hasPrefix(e, CLASS_DATA_EXCEPTION, CLASS_INTEGRITY_CONSTRAINT_VIOLATION, CLASS_PROGRAM_LIMIT_EXCEEDED);
    }

    /** Returns whether a text has a character that the database's encoding lacks. */
    public static boolean isUntranslatable(SQLException e) {
        return isAnyOf(e, UNTRANSLATABLE_CHARACTER);
    }

    /** Returns whether the statement violated the unique constraint with the given name. */
    public static boolean isUniqueViolation(SQLException e, String constraint) {
        var message = e instanceof PSQLException error ? error.getServerErrorMessage() : null;
        return isAnyOf(e, UNIQUE_VIOLATION) && message != null && constraint.equals(message.getConstraint());
    }

    /** Returns whether the statement failed with a unique violation or a deadlock. */
    public static boolean isConflict(SQLException e) {
        return isAnyOf(e, UNIQUE_VIOLATION, DEADLOCK_DETECTED);
    }

    /**
     * Returns whether the transaction may have committed despite this error. That is possible after a lost connection,
     * a shutdown, a canceled statement or a system error.
     */
    public static boolean isCommitOutcomeUnknown(SQLException e) {
        return isConnectionException(state(e))
                || hasPrefix(e, CLASS_OPERATOR_INTERVENTION, CLASS_SYSTEM_ERROR, CLASS_INTERNAL_ERROR);
    }

    /** Like {@link #isCommitOutcomeUnknown}, but false if the work never got a connection and so cannot have run. */
    public static boolean mayHaveCommitted(SQLException e) {
        return isCommitOutcomeUnknown(e) && !isAnyOf(e, UNABLE_TO_CONNECT, CONNECTION_REJECTED, CANNOT_CONNECT_NOW);
    }

    static boolean isConnectionException(String state) {
        return state.isEmpty() || state.startsWith(CLASS_CONNECTION_EXCEPTION);
    }

    private static boolean hasPrefix(SQLException e, String... prefixes) {
        return Stream.of(prefixes).anyMatch(state(e)::startsWith);
    }

    private static boolean isAnyOf(SQLException e, String... states) {
        return List.of(states).contains(state(e));
    }

    public static String state(SQLException e) {
        return Objects.requireNonNullElse(e.getSQLState(), "");
    }
}
