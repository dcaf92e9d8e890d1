package io.incumbent.bench;

import io.incumbent.election.postgres.LeadershipStoreFixture;
import java.util.List;

/**
 * One way to implement fencing, defined by the SQL that a writer, the leader and its successor run.
 *
 * @param enter the statements that begin a fenced transaction, sent in one round trip
 * @param renew the statement with which the leader renews its term
 * @param claim the statements that claim a new term, sent in one round trip and run in one transaction
 */
record FenceVariant(String name, String enter, String renew, String claim) {

    private static final String LOCK_KEY = "hashtextextended('g', 'office'::regclass::oid::bigint)";
    private static final String RENEW = "UPDATE office SET renewed_at = clock_timestamp() WHERE name = 'g'";
    private static final String CLAIM =
            "UPDATE office SET term = term + 1, renewed_at = clock_timestamp() WHERE name = 'g'";
    private static final String READ_TERM = "SELECT term FROM office WHERE name = 'g'";

    static List<FenceVariant> all() {
        return List.of(
                new FenceVariant("no fence", "", RENEW, CLAIM),
                new FenceVariant("read only, no lock (unsafe)", READ_TERM, RENEW, CLAIM),
                new FenceVariant("row, FOR SHARE", READ_TERM + " FOR SHARE", RENEW, CLAIM),
                new FenceVariant(
                        "row, FOR KEY SHARE / FOR UPDATE",
                        READ_TERM + " FOR KEY SHARE",
                        RENEW,
                        "SELECT 1 FROM office WHERE name = 'g' FOR UPDATE; " + CLAIM),
                new FenceVariant(
                        "separate renewal row, FOR SHARE",
                        READ_TERM + " FOR SHARE",
                        "UPDATE renewal SET renewed_at = clock_timestamp() WHERE name = 'g'",
                        CLAIM),
                new FenceVariant(
                        "advisory lock, shared / exclusive",
                        "SELECT pg_advisory_xact_lock_shared(" + LOCK_KEY + "); " + READ_TERM,
                        RENEW,
                        "SELECT pg_advisory_xact_lock(" + LOCK_KEY + "); " + CLAIM),
                new FenceVariant(
                        "incumbent_fence()",
                        "SELECT incumbent_fence('g', 1)",
                        "UPDATE leadership SET renewed_at = clock_timestamp() WHERE group_name = 'g'",
                        LeadershipStoreFixture.lockFenceSql("g")
                                + "; UPDATE leadership SET elected_at = clock_timestamp() WHERE group_name = 'g'"),
                new FenceVariant(
                        "table lock, ROW SHARE / EXCLUSIVE",
                        "LOCK TABLE fence IN ROW SHARE MODE; " + READ_TERM,
                        RENEW,
                        "BEGIN; LOCK TABLE fence IN EXCLUSIVE MODE; " + CLAIM + "; COMMIT"));
    }
}
