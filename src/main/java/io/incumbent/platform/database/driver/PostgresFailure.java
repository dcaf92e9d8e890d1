package io.incumbent.platform.database.driver;

import io.incumbent.platform.logging.Causes;
import io.incumbent.platform.logging.FailureKind;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.sql.SQLException;
import java.util.Optional;

/** Classifies failures of PostgreSQL, of the network path to it and of the connection pools. */
public enum PostgresFailure implements FailureKind {
    TIMEOUT(
            "PostgreSQL did not respond in time",
            "The server may be busy, the network may be slow, a table may be locked (pg_blocking_pids shows the"
                    + " blocking session), a commit may be waiting for a synchronous standby (SyncRep in"
                    + " pg_stat_activity), or a new leader may be waiting for a fenced transaction of the previous"
                    + " leader"),
    NO_CONNECTION_IN_TIME("Timed out waiting for a PostgreSQL connection", "The server is busy or cannot be reached"),
    /** Also covers a lost connection. */
    UNREACHABLE("PostgreSQL is unreachable", "Check the host and port"),
    HOST_UNKNOWN("The PostgreSQL hostname cannot be resolved", "Check the hostname"),
    CERTIFICATE_UNTRUSTED(
            "The PostgreSQL server certificate is not trusted",
            "Set sslrootcert in the URL to the CA certificate, and use a hostname that matches the"
                    + " server certificate"),
    TLS_NOT_SPOKEN(
            "TLS is not enabled on the PostgreSQL server",
            "Enable ssl on the server. Only if the network is trusted, set sslmode=disable in the URL instead"),
    TLS_FAILED("Cannot establish a TLS connection to PostgreSQL", "Check sslmode, sslcert and sslkey in the URL"),
    PASSWORD_MISSING(
            "PostgreSQL requires a password", "Set incumbent.database.password or incumbent.database.password-file"),
    PASSWORD_REFUSED(
            "PostgreSQL authentication failed",
            "Check the password and incumbent.database.username. A password in the URL takes precedence"),
    USER_REFUSED(
            "PostgreSQL rejected the user",
            "Create the role with `CREATE ROLE`, allow it to log in with `ALTER ROLE ... LOGIN`, or check"
                    + " pg_hba.conf on the server"),
    DATABASE_MISSING("The database does not exist", "Create it, or correct its name in the URL"),
    RIGHTS_MISSING(
            "The database user lacks required privileges",
            "Grant the missing privileges; see deploy/postgresql/grants.sql"),
    ROW_SECURITY(
            "Row-level security blocks access to the tables for the database user",
            "Run `ALTER TABLE ... DISABLE ROW LEVEL SECURITY` on Incumbent's tables, or use `CREATE POLICY`"
                    + " to let this user read and modify all rows"),
    READ_ONLY(
            "PostgreSQL is a standby or is read-only",
            "Point the URL at the primary, or list all hosts in it. If this server is the primary,"
                    + " reset default_transaction_read_only. If a connection pooler sends reads to standbys, turn that"
                    + " off for Incumbent (in Pgpool-II, with database_redirect_preference_list)"),
    TOO_MANY_CONNECTIONS(
            "PostgreSQL has reached its connection limit",
            "Run fewer instances, or increase max_connections or the CONNECTION LIMIT of the role or database"),
    DISK_FULL("The PostgreSQL server is out of disk space", "Free up disk space"),
    OUT_OF_MEMORY("PostgreSQL is out of memory", "Check the PostgreSQL log"),
    STARTING_OR_STOPPING("PostgreSQL is starting up or shutting down", "Wait for it to become available"),
    SESSION_ENDED("PostgreSQL terminated an idle session", "This process was paused or is starved of resources"),
    TABLES_MISSING(
            "The database user cannot find Incumbent's tables, or they are outdated",
            "Run `incumbent migrate`, or grant the user USAGE on the schema and set its search_path"),
    SCHEMA_MISSING(
            "The database user cannot access any schema", "Grant the user USAGE on the schema and set its search_path"),
    URL_REFUSED(
            "The PostgreSQL URL was rejected",
            "Check that the server, and any connection pooler, supports its parameters"),
    TERM_TOO_LARGE(
            "The next term would be too large",
            "An out-of-range term was written to the database. As the table owner, run `DELETE FROM"
                    + " leadership_history WHERE term > 100000000000000000; UPDATE leadership l SET term = 1 +"
                    + " coalesce((SELECT max(term) FROM leadership_history h WHERE h.group_name = l.group_name), 0)"
                    + " WHERE term > 100000000000000000;`. Then run `DEL incumbent:{<group>}:term` in Redis, or"
                    + " delete the group's row from leadership_lease if the lease is in PostgreSQL"),
    REFUSED("PostgreSQL rejected a statement", "Check the PostgreSQL log"),
    /** A failure that did not come from the server, such as an unexpected error in the driver. */
    OTHER("The database cannot be used", "Check the log of this instance and the PostgreSQL log");

    final String summary;
    final String advice;

    PostgresFailure(String summary, String advice) {
        this.summary = summary;
        this.advice = advice;
    }

    /** Returns what went wrong and what to do about it, in two sentences. */
    public String explanation() {
        return summary + ". " + advice + ".";
    }

    /** Classifies an error by its cause chain. Only the innermost SQL error counts, because the others wrap it. */
    public static PostgresFailure of(Throwable error) {
        var sqlError = innermostSqlError(error);
        var state = sqlError.map(SqlStates::state).orElse("");
        var message = sqlError.map(Causes::message).orElseGet(() -> Causes.message(error));
        // "acquisition timeout" comes from Agroal, and "pool exhausted" comes from PoolExhaustedException.
        if (message.matches("(?is)(.*acquisition timeout|pool exhausted).*")) {
            return NO_CONNECTION_IN_TIME;
        }
        var loginError = LoginError.find(error);
        if (loginError.isPresent()) {
            return loginError.get().kind();
        }
        // The driver found no writable host. It reports a standby and a read-only primary with the same message.
        if (message.contains("targetServerType")) {
            return READ_ONLY;
        }
        if (isTimeout(error, state)) {
            return TIMEOUT;
        }
        if (Causes.isTlsFailure(error) || Causes.anyMatch(error, UnknownHostException.class::isInstance)) {
            return valueOf(Causes.classifyNetworkError(error)); // The result is the name of a constant in this enum.
        }
        return sqlError.isPresent() ? ofState(state, message) : OTHER;
    }

    private static boolean isTimeout(Throwable error, String state) {
        if ((state.isEmpty() && Causes.isTimeout(error))
                || Causes.anyMatch(error, TransferTimeoutException.class::isInstance)) {
            return true;
        }
        // A socket timeout while connecting means that the server is unreachable, rather than slow.
        if (!state.equals(SqlStates.UNABLE_TO_CONNECT)
                && Causes.anyMatch(error, SocketTimeoutException.class::isInstance)) {
            return true;
        }
        // A timeout interrupts the caller. The driver wraps a plain RuntimeException only if it is interrupted while
        // opening a connection.
        return state.equals(SqlStates.UNEXPECTED_DRIVER_ERROR)
                && Causes.anyMatch(error, cause -> cause.getClass() == RuntimeException.class);
    }

    private static PostgresFailure ofState(String state, String message) {
        if (message.contains("term_is_not_too_large")) {
            return TERM_TOO_LARGE;
        }
        return switch (state) {
            case SqlStates.QUERY_CANCELED, SqlStates.LOCK_NOT_AVAILABLE, SqlStates.TRANSACTION_TIMEOUT -> TIMEOUT;
            case SqlStates.INVALID_PASSWORD -> PASSWORD_REFUSED;
            case SqlStates.INVALID_AUTHORIZATION_SPECIFICATION -> USER_REFUSED;
            case SqlStates.INVALID_CATALOG_NAME -> DATABASE_MISSING;
            case SqlStates.INSUFFICIENT_PRIVILEGE ->
                message.contains("row-level security") ? ROW_SECURITY : RIGHTS_MISSING;
            case SqlStates.READ_ONLY_SQL_TRANSACTION -> READ_ONLY;
            case SqlStates.TOO_MANY_CONNECTIONS -> TOO_MANY_CONNECTIONS;
            case SqlStates.DISK_FULL -> DISK_FULL;
            case SqlStates.OUT_OF_MEMORY -> OUT_OF_MEMORY;
            case SqlStates.ADMIN_SHUTDOWN, SqlStates.CRASH_SHUTDOWN, SqlStates.CANNOT_CONNECT_NOW ->
                STARTING_OR_STOPPING;
            case SqlStates.IDLE_SESSION_TIMEOUT, SqlStates.IDLE_IN_TRANSACTION_SESSION_TIMEOUT -> SESSION_ENDED;
            case SqlStates.UNDEFINED_TABLE, SqlStates.UNDEFINED_COLUMN -> TABLES_MISSING;
            case SqlStates.INVALID_SCHEMA_NAME -> SCHEMA_MISSING;
            case SqlStates.PROTOCOL_VIOLATION, SqlStates.CONNECTION_REJECTED -> URL_REFUSED;
            case SqlStates.UNEXPECTED_DRIVER_ERROR -> OTHER;
            default -> SqlStates.isConnectionException(state) ? UNREACHABLE : REFUSED;
        };
    }

    static Optional<SQLException> innermostSqlError(Throwable error) {
        return Causes.of(error)
                .filter(SQLException.class::isInstance)
                .map(SQLException.class::cast)
                .reduce((outer, inner) -> inner);
    }
}
