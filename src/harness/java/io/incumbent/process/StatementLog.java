package io.incumbent.process;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;

/** Counts each application's statements in a PostgreSQL log whose lines start with the application name. */
public final class StatementLog {

    private static final Pattern STATEMENT = Pattern.compile("^([^/\\s]*)/LOG: +(?:execute [^:]*|statement): (.*)");

    private static final Pattern TRANSACTION_CONTROL =
            Pattern.compile("\\s*(BEGIN|COMMIT|RESET ALL|CLOSE ALL|UNLISTEN|DISCARD"
                    + "|SELECT (set_config|pg_advisory_unlock_all)|$)");

    /** The reason why a statement was sent. */
    public enum Purpose {
        RENEWAL,
        /** The split-brain check and the store check, including the statements that set up that connection. */
        SPLIT_BRAIN_CHECK,
        /** The traffic pool's check that its idle connections are still connected to the primary. */
        POOL_CHECK,
        /** The leader's periodic queries for queue statistics and the instance list. */
        SAMPLE,
        /** Every instance's periodic query for the failures of the work. */
        WORK_SAMPLE,
        /** Every instance's periodic query for the transactions of lost hosts. */
        LOCK_INSPECTION,
        /** The end of a read-only transaction. On an idle instance, only a sample has one. */
        ROLLBACK,
        /** Transaction overhead in the traffic pool: begin, commit, and the session reset. */
        TRANSACTION;

        static Purpose of(String sql) {
            if (sql.contains("pg_is_in_recovery() AS granted")
                    || sql.contains("FROM leadership_gap WHERE false")
                    || sql.startsWith("SET ")
                    || sql.startsWith("SHOW ")) {
                return SPLIT_BRAIN_CHECK;
            }
            if (sql.contains("set_config('incumbent.leadership'")) {
                return LOCK_INSPECTION;
            }
            if (sql.startsWith("ROLLBACK")) {
                return ROLLBACK;
            }
            if (sql.contains("AS latest_term, l.elected_at")) {
                return WORK_SAMPLE;
            }
            if (TRANSACTION_CONTROL.matcher(sql).lookingAt()) {
                return TRANSACTION;
            }
            if (sql.startsWith("WITH clock AS MATERIALIZED (SELECT clock_timestamp() AS at)")
                    || sql.startsWith("WITH members AS MATERIALIZED")) {
                return SAMPLE;
            }
            return sql.startsWith("SELECT 1 / (NOT pg_is_in_recovery())") ? POOL_CHECK : RENEWAL;
        }
    }

    private final Path log;

    public StatementLog(Path log) {
        this.log = log;
    }

    public long count(String application, Purpose purpose) {
        try (var lines = Files.lines(log)) {
            return lines.map(STATEMENT::matcher)
                    .filter(matcher -> matcher.matches() && matcher.group(1).equals(application))
                    .filter(matcher -> Purpose.of(matcher.group(2)) == purpose)
                    .count();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
