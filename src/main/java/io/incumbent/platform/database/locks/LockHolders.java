package io.incumbent.platform.database.locks;

import io.incumbent.platform.database.driver.SqlStates;
import io.incumbent.platform.database.sql.Sql;
import io.incumbent.platform.database.sql.SqlStatement;
import io.incumbent.platform.database.waits.GroupMarker;
import io.incumbent.platform.logging.Diagnosis;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;

/** Lists and terminates the holders of Incumbent's locks. The connection must be in autocommit mode. */
public final class LockHolders {

    /** The key of the schema lock, which all instances in a database share. It spells {@code incumben} in ASCII. */
    public static final long SCHEMA_LOCK_KEY = 0x696E_6375_6D62_656EL;

    /** Describes a query that failed because an administrator has revoked the default privileges. */
    public static final Diagnosis DENIED = Diagnosis.of(
            "The database user cannot inspect locks, so it cannot end the transactions of a lost host.",
            "Grant it EXECUTE on the functions pg_lock_status, pg_stat_get_activity and pg_blocking_pids.");

    private static final String FILE = "platform/lock_holders.sql";
    private static final SqlStatement SET_UP = SqlStatement.load(FILE, "begin");
    private static final SqlStatement SELECT_HOLDERS = SqlStatement.load(FILE, "select_holders");
    private static final SqlStatement SELECT_ROW_HOLDER = SqlStatement.load(FILE, "select_row_holder");
    private static final SqlStatement TERMINATE = SqlStatement.load(FILE, "terminate");

    private LockHolders() {}

    /** Lists the holders of the group's fence lock, of the schema lock, and of locks on Incumbent's tables. */
    public static List<LockHolder> read(Connection connection, String group) throws SQLException {
        var select = SELECT_HOLDERS
                .with("group_name", group)
                .with("schema_key", SCHEMA_LOCK_KEY)
                .with("marker_key", GroupMarker.KEY);
        return query(
                connection,
                select,
                row -> new LockHolder(
                        row.getInt("pid"),
                        row.getString("virtualtransaction"),
                        readKind(row),
                        Sql.optionalString(row, "client_wait"),
                        row.getBoolean("has_waiter"),
                        row.getBoolean("blocks_claim") || holdsRow(connection, group, row),
                        Sql.optionalString(row, "role_name").orElse(""),
                        Sql.optionalString(row, "application_name").orElse("")));
    }

    /** Runs a query with the role that can see and terminate the most backends. */
    static <T> List<T> query(Connection connection, SqlStatement query, Sql.RowMapper<T> mapper) throws SQLException {
        return SET_UP.then(query).query(connection, mapper);
    }

    /** Row locks are not in {@code pg_locks}, so this reads the group's row if the holder has written to its table. */
    private static boolean holdsRow(Connection connection, String group, ResultSet holder) throws SQLException {
        var transactionIds = holder.getArray("term_writer_ids");
        if (transactionIds == null) {
            return false;
        }
        try {
            return SELECT_ROW_HOLDER
                    .with("group_name", group)
                    .queryFirst(connection, row -> row.getString(1))
                    .filter(Arrays.asList((Object[]) transactionIds.getArray())::contains)
                    .isPresent();
        } catch (SQLException e) {
            if (SqlStates.isLockTimeout(e)) {
                return false; // The group's statements wait for the table too, which reveals their blockers.
            }
            throw e;
        }
    }

    private static LockHolder.Kind readKind(ResultSet row) throws SQLException {
        if (row.getBoolean("fence")) {
            return row.getBoolean("called_function")
                    ? new LockHolder.FencedApplication(Duration.ofMillis(row.getLong("function_limit_ms")))
                    : new LockHolder.Fenced();
        }
        if (row.getBoolean("migrates")) {
            return new LockHolder.Migration(row.getBoolean("locks_table"));
        }
        if (row.getBoolean("own") && row.getBoolean("transfers")) {
            return new LockHolder.Transfer();
        }
        if (row.getBoolean("own") && row.getBoolean("mid_exchange")) {
            return new LockHolder.Exchange();
        }
        return row.getBoolean("writes") ? new LockHolder.Writer() : new LockHolder.Maintenance();
    }

    /** Terminates the backend. Returns false if it has progressed since it was listed, or if permission is denied. */
    static boolean terminate(Connection connection, LockHolder holder) throws SQLException {
        try {
            return query(
                            connection,
                            TERMINATE
                                    .with("pid", holder.pid())
                                    .with("client_wait", holder.clientWait().orElseThrow()),
                            row -> row.getBoolean(1))
                    .contains(true);
        } catch (SQLException e) {
            if (isDenied(e)) {
                return false;
            }
            throw e;
        }
    }

    /** Returns whether the error means that this role lacks a privilege. */
    public static boolean isDenied(SQLException error) {
        return SqlStates.INSUFFICIENT_PRIVILEGE.equals(error.getSQLState());
    }
}
