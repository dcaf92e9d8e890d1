package io.incumbent.run;

import io.incumbent.election.EndReason;
import io.incumbent.election.FencedWork;
import io.incumbent.election.Leadership;
import io.incumbent.election.Term;
import io.incumbent.platform.database.connection.SqlStatement;
import io.incumbent.platform.logging.Log;
import java.util.Optional;

/**
 * Records and queries how the program exited in earlier terms, on any instance. The shared history lets the restart
 * backoff apply across instances when the program fails on all of them. If the database does not respond, the history
 * is treated as empty.
 */
record ExitHistory(Leadership leadership, String group) {

    private static final Log LOG = Log.of(ExitHistory.class);

    private static final SqlStatement RECORD_EXIT = SqlStatement.of("""
            UPDATE leadership_history SET lost_detail = :detail
             WHERE group_name = :group_name AND term = :term AND lost_at IS NULL
            """);

    /**
     * Counts consecutive recent terms in which the program failed within two minutes. That threshold is the maximum
     * restart backoff plus one minute of run time. Terms that ended more than 30 minutes ago do not count, which is
     * longer than ten such terms can take.
     */
    private static final SqlStatement COUNT_RECENT_FAILURES = SqlStatement.of("""
            SELECT count(*) FILTER (WHERE failed)
              FROM (SELECT bool_and(lost_reason = :exited AND lost_detail <> :success
                                    AND lost_at - gained_at < interval '2 minutes') OVER (ORDER BY term DESC) AS failed
                      FROM leadership_history WHERE group_name = :group_name AND lost_reason <> :unverified
                       AND lost_at > statement_timestamp() - interval '30 minutes'
                      ORDER BY term DESC LIMIT 10) latest
            """);

    /** Returns the number of consecutive recent terms in which the program failed shortly after it started. */
    int consecutiveFailures() {
        // Unverified terms are skipped, because the program never ran in them.
        var query = COUNT_RECENT_FAILURES
                .with("success", exitDetail(0))
                .with("unverified", EndReason.UNVERIFIED.key())
                .with("group_name", group)
                .with("exited", EndReason.EXITED.key());
        return runFenced((connection, _) -> query.queryOne(connection, row -> row.getInt(1)))
                .orElse(0);
    }

    /** Records the exit code on the term, which is about to end because the program exited. */
    void recordExit(Term term, int status) {
        var update = RECORD_EXIT
                .with("detail", exitDetail(status))
                .with("group_name", group)
                .with("term", term.number());
        var _ = runFenced((connection, _) -> update.execute(connection));
    }

    private static String exitDetail(int status) {
        return "exit status " + status;
    }

    private <T> Optional<T> runFenced(FencedWork<T> work) {
        try {
            return leadership.runFenced(work).committed();
        } catch (RuntimeException e) {
            LOG.debug("cannot read or record the exit status of the program", e);
            return Optional.empty();
        }
    }
}
