package io.incumbent.run;

import io.incumbent.election.Leadership;
import io.incumbent.election.Term;
import io.incumbent.platform.database.sql.SqlStatement;
import io.incumbent.platform.logging.Log;

/** Records the program's exit code in the history of the term that is about to end because the program exited. */
record ExitHistory(Leadership leadership, String group) {

    private static final Log LOG = Log.of(ExitHistory.class);

    private static final SqlStatement RECORD_EXIT = SqlStatement.of("""
            UPDATE leadership_history SET lost_detail = :detail
             WHERE group_name = :group_name AND term = :term AND lost_at IS NULL
            """);

    void recordExit(Term term, int status) {
        var update = RECORD_EXIT
                .with("detail", "exit status " + status)
                .with("group_name", group)
                .with("term", term.number());
        try {
            var _ = leadership.runFenced((connection, _) -> update.execute(connection));
        } catch (RuntimeException e) {
            LOG.debug("cannot record the exit status of the program", e);
        }
    }
}
