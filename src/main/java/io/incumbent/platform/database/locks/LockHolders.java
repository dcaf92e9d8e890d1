package io.incumbent.platform.database.locks;

import io.incumbent.platform.database.driver.SqlStates;
import io.incumbent.platform.database.sql.Sql;
import io.incumbent.platform.database.sql.SqlStatement;
import io.incumbent.platform.logging.Diagnosis;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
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
    private static final SqlStatement TERMINATE = SqlStatement.load(FILE, "terminate");

    private LockHolders() {}

    /** Lists the holders of the group's fence lock, of the schema lock, and of locks on Incumbent's tables. */
    public static List<LockHolder> read(Connection connection, String group) throws SQLException {
        Sql.RowMapper<LockHolder> mapper = row -> new LockHolder(
                row.getInt("pid"),
                row.getString("virtualtransaction"),
                readKind(row),
                Sql.optionalString(row, "client_wait"),
                row.getBoolean("has_waiter"),
                Sql.optionalString(row, "role_name").orElse(""),
                Sql.optionalString(row, "application_name").orElse(""));
        return SET_UP.then(SELECT_HOLDERS.with("group_name", group).with("schema_key", SCHEMA_LOCK_KEY))
                .query(connection, mapper);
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
        if (row.getBoolean("transfers")) {
            return new LockHolder.Transfer();
        }
        // Leave another group's fenced transaction to that group's instances, which may allow it to stall for longer.
        if (row.getBoolean("mid_exchange") && !row.getBoolean("other_fence")) {
            return new LockHolder.Exchange();
        }
        return row.getBoolean("writes") ? new LockHolder.Writer() : new LockHolder.Maintenance();
    }

    /** Terminates the backend. Returns false if it has progressed since it was listed, or if permission is denied. */
    static boolean terminate(Connection connection, LockHolder holder) throws SQLException {
        try {
            return SET_UP.then(TERMINATE
                            .with("pid", holder.pid())
                            .with("client_wait", holder.clientWait().orElseThrow()))
                    .queryFirst(connection, row -> row.getBoolean(1))
                    .orElse(false);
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
