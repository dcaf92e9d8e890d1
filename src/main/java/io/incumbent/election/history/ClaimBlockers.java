package io.incumbent.election.history;

import io.incumbent.platform.database.query.QueryRunner;
import io.incumbent.platform.database.sql.SqlStatement;
import java.util.Collection;
import java.util.Map;
import java.util.stream.Collectors;

/** Finds the backends that keep groups from electing a leader. It needs no running instance. */
final class ClaimBlockers {

    private static final SqlStatement MAY_READ_LOCKS = SqlStatement.of("""
            SELECT has_function_privilege('pg_lock_status()', 'EXECUTE')
               AND has_function_privilege('pg_stat_get_activity(integer)', 'EXECUTE')
            """);
    private static final SqlStatement SELECT_BLOCKERS =
            SqlStatement.load("platform/lock_holders.sql", "select_claim_blockers");

    private ClaimBlockers() {}

    /** Returns the lowest blocking process ID of each group. It sends no query if all given groups have a leader. */
    static Map<String, Integer> read(QueryRunner runner, Collection<GroupSnapshot> snapshots) {
        if (snapshots.stream().allMatch(ClaimBlockers::isTermHeld) || !mayReadLocks(runner)) {
            return Map.of();
        }
        return runner.query(SELECT_BLOCKERS, row -> Map.entry(row.getString("group_name"), row.getInt("pid"))).stream()
                .collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue, Math::min));
    }

    private static boolean mayReadLocks(QueryRunner runner) {
        return runner.query(MAY_READ_LOCKS, row -> row.getBoolean(1)).getFirst();
    }

    private static boolean isTermHeld(GroupSnapshot snapshot) {
        return snapshot.term()
                .filter(term -> term.releasedAt().isEmpty() && term.expiresAt().isAfter(snapshot.now()))
                .isPresent();
    }
}
