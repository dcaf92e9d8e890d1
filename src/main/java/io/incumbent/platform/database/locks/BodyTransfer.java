package io.incumbent.platform.database.locks;

import io.incumbent.platform.database.sql.Sql;
import io.incumbent.platform.database.sql.SqlStatement;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * A transaction that sends or receives large bodies, which it does without holding the fence lock.
 *
 * <p>Instances terminate transactions that stall. PostgreSQL does not show how much of a message has been transferred,
 * so a slow link looks like a lost host. A transfer therefore takes a <em>marker lock</em>, an advisory lock that no
 * other backend uses. {@link StallLimits} lets a marked transaction stall longer, unless it blocks a statement.
 */
public final class BodyTransfer {

    /**
     * The timeout of an upload, or of one part. A link that only just carries {@link #LARGE_BYTES} within the
     * default stall limit of a fenced transaction can send about 30 MB in this time.
     */
    private static final Duration UPLOAD_LIMIT = Duration.ofMinutes(2);

    /** How long an upload may be idle between two parts, when it holds no lock that others need. */
    private static final Duration PART_INTERVAL = Duration.ofSeconds(30);

    /** The longer stall limit, and the timeout of a download. Hexadecimal encoding doubles the size of a download. */
    static final Duration LIMIT = Duration.ofMinutes(5);

    /** The size above which this class is used. Below it, the extra round trips would cost more than the transfer. */
    public static final int LARGE_BYTES = 512 * 1024;

    /**
     * Takes the marker lock and sets the timeouts. A running {@code transaction_timeout} restarts only if it is
     * disabled first. {@code FOR KEY SHARE} locks nothing, but makes a pooler send the query to the primary.
     */
    private static final SqlStatement BEGIN = SqlStatement.of("""
            SET TRANSACTION ISOLATION LEVEL READ COMMITTED;
            SELECT pg_try_advisory_xact_lock('leadership'::regclass::oid::bigint << 32 | pg_backend_pid()),
                   set_config('lock_timeout', :wait_ms::text, true),
                   set_config('idle_in_transaction_session_timeout', :wait_ms::text, true),
                   set_config('statement_timeout', :limit_ms::text, true),
                   CASE WHEN current_setting('transaction_timeout', true) IS NOT NULL
                        THEN set_config('transaction_timeout', '0', true)
                             || set_config('transaction_timeout', :limit_ms::text, true) END
               FOR KEY SHARE
            """);

    /**
     * Raises two timeouts that a slow download would exceed. The backend counts as idle while the end of its response
     * is in the socket buffers, and a proxy can keep its receive window closed beyond {@code tcp_user_timeout}.
     */
    private static final SqlStatement ALLOW_SLOW_READER = SqlStatement.of("""
            SELECT set_config('idle_in_transaction_session_timeout', :limit_ms::text, true),
                   CASE WHEN version() LIKE '%linux%' THEN set_config('tcp_user_timeout', :limit_ms::text, true) END
               FOR KEY SHARE
            """);

    /** Keeps a part in a setting that ends with the transaction, and restarts the timeouts. */
    private static final SqlStatement SEND_PART = SqlStatement.of("""
            SELECT set_config('incumbent.body_part_' || :number::integer, encode(:part::bytea, 'base64'), true) IS NULL,
                   set_config('idle_in_transaction_session_timeout', :idle_ms::text, true),
                   CASE WHEN current_setting('transaction_timeout', true) IS NOT NULL
                        THEN set_config('transaction_timeout', '0', true)
                             || set_config('transaction_timeout', :limit_ms::text, true) END
               FOR KEY SHARE
            """);

    /** Cancels the mark. The marker lock cannot be released early, but is ignored if also held in shared mode. */
    private static final SqlStatement FINISH = SqlStatement.of("""
            SELECT pg_advisory_xact_lock_shared('leadership'::regclass::oid::bigint << 32 | pg_backend_pid())
               FOR KEY SHARE
            """);

    private BodyTransfer() {}

    /** Begins a transaction that sends large bodies. It may wait for a lock or be idle for {@code maxWait}. */
    public static void beginUpload(Connection connection, Duration maxWait) throws SQLException {
        connection.setAutoCommit(false);
        BEGIN.with("wait_ms", maxWait).with("limit_ms", UPLOAD_LIMIT).execute(connection);
    }

    /**
     * Sends a part of a body within an upload. Later statements of the transaction can read it in Base64 from the
     * setting {@code incumbent.body_part_<number>}.
     *
     * @param maxIdle the idle limit from now on if this is the last part, or else empty
     */
    public static void sendPart(Connection connection, int number, byte[] part, Optional<Duration> maxIdle)
            throws SQLException {
        SEND_PART
                .with("number", number)
                .with("part", part)
                .with("idle_ms", maxIdle.orElse(PART_INTERVAL))
                .with("limit_ms", UPLOAD_LIMIT)
                .uncached() // The idle timeout runs until a message is complete, so a short Parse must come first.
                .execute(connection);
    }

    /** Runs a query for large bodies. The transaction, and with it the longer limit, lasts until all have arrived. */
    public static <T> List<T> download(
            Connection connection, Duration lockTimeout, SqlStatement query, Sql.RowMapper<T> mapper)
            throws SQLException {
        connection.setAutoCommit(false);
        var rows = BEGIN.with("wait_ms", lockTimeout)
                .with("limit_ms", LIMIT)
                .then(ALLOW_SLOW_READER.with("limit_ms", LIMIT))
                .then(query)
                .query(connection, mapper);
        connection.commit();
        return rows;
    }

    /** Gives up the longer stall limit. Call this before locking rows that other statements skip if locked. */
    public static void finish(Connection connection) throws SQLException {
        FINISH.execute(connection);
    }
}
