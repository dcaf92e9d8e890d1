package io.incumbent.election.postgres;

import io.incumbent.election.Bid;
import io.incumbent.election.EndReason;
import io.incumbent.election.LeaderRecord;
import io.incumbent.election.Term;
import io.incumbent.election.protocol.Continuity;
import io.incumbent.election.protocol.ReadResponse;
import io.incumbent.election.protocol.TermResponse;
import io.incumbent.election.protocol.Timing;
import io.incumbent.election.protocol.VerifyResponse;
import io.incumbent.election.store.LeaseStoreType;
import io.incumbent.election.work.WorkTracker;
import io.incumbent.platform.config.InstanceIdentity;
import io.incumbent.platform.database.sql.Sql;
import io.incumbent.platform.database.sql.SqlStatement;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Optional;

/**
 * The statements for the {@code leadership} table. Each operation is a single round trip in autocommit mode. Statements
 * that are sent together form one transaction, which the server completes once it has received them all. If only a part
 * arrives, {@link LockWatch} ends the transaction.
 *
 * @param claimTimeout how long the server lets a claim wait for fenced work
 */
record LeadershipTable(
        InstanceIdentity identity,
        InstanceTable instanceTable,
        WorkTracker work,
        Timing timing,
        LeaseStoreType leaseStore,
        Duration claimTimeout) {

    private static final String FILE = "election/leadership.sql";
    private static final SqlStatement BEGIN_CLAIM = SqlStatement.load(FILE, "begin_claim");
    private static final SqlStatement CAP_EXPIRY =
            SqlStatement.load(FILE, "cap_expiry").expendable();
    private static final SqlStatement NOTE_PROMOTION =
            SqlStatement.load(FILE, "note_promotion").expendable();
    private static final SqlStatement CLAIM = SqlStatement.load(FILE, "claim");
    private static final SqlStatement TEST_CLAIM =
            SqlStatement.load(FILE, "test_claim").expendable();
    private static final SqlStatement TEST_ROW = SqlStatement.load(FILE, "test_row");
    private static final SqlStatement RENEW = SqlStatement.load(FILE, "renew");
    private static final SqlStatement READ_BACK = SqlStatement.load(FILE, "read_back");
    private static final SqlStatement READ = SqlStatement.load(FILE, "read").expendable();
    private static final SqlStatement RELEASE = SqlStatement.load(FILE, "release");

    private static final TermResponse.Rejected REJECTED_WITHOUT_HOLDER =
            new TermResponse.Rejected(Optional.empty(), Duration.ZERO);

    /** Claims a term. This is idempotent, because a bid that already holds a term is granted the same term again. */
    TermResponse claim(Connection connection, Bid bid, Term highestTerm, Continuity continuity) throws SQLException {
        return claim(connection, identity.group(), bid, highestTerm, continuity);
    }

    private TermResponse claim(Connection connection, String group, Bid bid, Term highestTerm, Continuity continuity)
            throws SQLException {
        return BEGIN_CLAIM
                .with("timeout", claimTimeout.toMillis() + "ms")
                .with("transaction_timeout_ms", timing.callTimeout().multipliedBy(2))
                .with("group_name", group)
                .then(instanceTable.heartbeat())
                .then(capExpiryAndRead(group))
                .then(withContinuity(CLAIM, continuity)
                        .with("group_name", group)
                        .with("highest_term", highestTerm.number())
                        .with("bid", bid.toString())
                        .with("bid_number", bid.number())
                        .with("instance", identity.instance())
                        .with("hostname", identity.hostname())
                        .with("ttl_ms", timing.ttl()))
                .queryOne(connection, this::toClaimResponse);
    }

    private SqlStatement withContinuity(SqlStatement statement, Continuity continuity) {
        return statement
                .with("reads_timeline", readsTimeline())
                .with("confirmed_timeline", continuity.confirmedTimeline())
                .with("witness", continuity.witness().orElse(""));
    }

    /**
     * Returns whether the statements detect a promotion of PostgreSQL by its timeline. A group without Redis requires
     * PostgreSQL to keep all commits in a failover, so it gains nothing by waiting after a promotion.
     */
    private boolean readsTimeline() {
        return leaseStore == LeaseStoreType.REDIS;
    }

    private TermResponse toClaimResponse(ResultSet result) throws SQLException {
        if (result.getBoolean("cordoned")) {
            return new TermResponse.Cordoned();
        }
        var row = LeadershipRow.of(result);
        if (row.isEmpty() || row.get().granted() || row.get().isHeld()) {
            return toGrantOrRejection(row);
        }

        // The term has no holder, so a reservation, maintenance mode or a promotion may have blocked the claim.
        var successor = result.getString("successor");
        if (successor != null && !successor.equals(identity.instance())) {
            return new TermResponse.Reserved(Duration.ofMillis(result.getLong("reserved_millis")));
        }
        // Maintenance mode blocks only a failover, which is the takeover of another instance's unreleased term.
        boolean isFailover =
                !row.get().released() && !row.get().record().instance().equals(identity.instance());
        if (isFailover && result.getBoolean("paused")) {
            return new TermResponse.Paused();
        }
        return isInherited(result)
                ? toInherited(result, Duration.ofMillis(result.getLong("wait_millis")))
                : REJECTED_WITHOUT_HOLDER;
    }

    /** Returns whether the row was written before a promotion of PostgreSQL that the caller has not confirmed. */
    private static boolean isInherited(ResultSet result) throws SQLException {
        return result.getObject("unconfirmed_timeline") != null;
    }

    private static TermResponse toInherited(ResultSet result, Duration remaining) throws SQLException {
        return new TermResponse.Inherited(
                result.getLong("unconfirmed_timeline"), Sql.optionalString(result, "redis_witness"), remaining);
    }

    /**
     * Runs a dummy claim and release to cache their query plans, because planning takes longer than execution. Every
     * claim includes an instance heartbeat, so this also writes one.
     *
     * <p>Both statements use bid 0, which always counts as released, so no term is granted. The claim uses an empty
     * group name, for which it takes no fence lock.
     *
     * @return false if this instance is cordoned, so a real claim would be rejected
     */
    boolean writeHeartbeatAndWarmUp(Connection connection) throws SQLException {
        var unusedBid = new Bid(identity.instance(), 0);
        var response = claim(connection, "", unusedBid, Term.NONE, Continuity.NONE);
        release(connection, unusedBid, EndReason.EXPIRED, Optional.empty());
        return !(response instanceof TermResponse.Cordoned);
    }

    /** Changes no row, but fails like a claim if a privilege is missing or the server is read-only. */
    int testClaim(Connection connection) throws SQLException {
        return TEST_CLAIM.execute(connection);
    }

    boolean isRowLocked(Connection connection) throws SQLException {
        return TEST_ROW.with("group_name", identity.group()).queryOne(connection, row -> row.getBoolean("locked"));
    }

    /** Renews the term, even if it has expired, as long as no newer term has been claimed. */
    TermResponse renew(
            Connection connection, Bid bid, Term term, Optional<Duration> sinceExtension, Continuity continuity)
            throws SQLException {
        Sql.RowMapper<TermResponse> toRenewal =
                row -> isInherited(row) ? toInherited(row, Duration.ZERO) : toGrantOrRejection(LeadershipRow.of(row));
        return withContinuity(RENEW, continuity)
                .with("group_name", identity.group())
                .with("bid", bid.toString())
                .with("term", term.number())
                .with(
                        "since_extension_ms",
                        sinceExtension.map(Duration::toMillis).orElse(-1L))
                .with("ttl_ms", timing.ttl())
                .queryFirst(connection, toRenewal)
                .orElse(REJECTED_WITHOUT_HOLDER);
    }

    void release(Connection connection, Bid bid, EndReason reason, Optional<String> successor) throws SQLException {

        instanceTable
                .markReleased(bid)
                .then(RELEASE.with("group_name", identity.group())
                        .with("bid", bid.toString())
                        .with("reason", reason.code())
                        .with("overran_term", work.overranTerm().number())
                        .with("successor", successor.orElse(""))
                        .with("reservation_ms", timing.reservation()))
                .execute(connection);
    }

    ReadResponse read(Connection connection) throws SQLException {
        return capExpiryAndRead(identity.group())
                .queryOne(connection, row -> ReadResponse.valueOf(row.getString("state")));
    }

    /**
     * Caps an expiry that is too far ahead, starts the waiting period after a promotion, and reads the term's state. If
     * the leader is about to step down, the read also records that this standby is available.
     */
    private SqlStatement capExpiryAndRead(String group) {
        return CAP_EXPIRY
                .with("group_name", group)
                .then(NOTE_PROMOTION
                        .with("group_name", group)
                        .with("reads_timeline", readsTimeline())
                        .with("ttl_ms", timing.ttl()))
                .then(READ.with("group_name", group)
                        .with("instance", identity.instance())
                        .with("candidacy", instanceTable.advertisement().candidacy()));
    }

    VerifyResponse readBack(Connection connection) throws SQLException {
        return READ_BACK.with("group_name", identity.group()).queryOne(connection, LeadershipTable::toVerification);
    }

    private static VerifyResponse toVerification(ResultSet result) throws SQLException {
        boolean isPrimary = result.getBoolean("granted"); // The column has the name that LeadershipRow reads.
        if (!isPrimary) {
            return new VerifyResponse.Failed();
        }
        var row = LeadershipRow.of(result);
        if (row.isEmpty() || row.get().released()) {
            return new VerifyResponse.Observed(Optional.empty());
        }
        var record = row.get().record();
        return row.get().isHeld()
                ? new VerifyResponse.Observed(Optional.of(record))
                : new VerifyResponse.Expired(record);
    }

    private static TermResponse toGrantOrRejection(Optional<LeadershipRow> row) {
        if (row.isPresent() && row.get().granted()) {
            return new TermResponse.Granted(row.get().record());
        }
        return row.filter(LeadershipRow::isHeld)
                .map(held -> new TermResponse.Rejected(Optional.of(held.record()), held.remaining()))
                .orElse(REJECTED_WITHOUT_HOLDER);
    }

    /**
     * A group's row in the {@code leadership} table, as returned by one statement.
     *
     * @param granted whether the statement took effect, or for a read-back, whether the server is the primary
     * @param remaining the time until the term expires according to the database clock, or zero if it has expired
     */
    private record LeadershipRow(boolean granted, LeaderRecord record, boolean released, Duration remaining) {

        /** Maps the current row. Returns empty if its columns are null, as in an outer join without a match. */
        static Optional<LeadershipRow> of(ResultSet row) throws SQLException {
            if (row.getString("bid") == null) {
                return Optional.empty();
            }
            var record = new LeaderRecord(
                    Bid.parse(row.getString("bid")),
                    new Term(row.getLong("term")),
                    row.getString("hostname"),
                    Sql.instant(row, "elected_at"));
            return Optional.of(new LeadershipRow(
                    row.getBoolean("granted"),
                    record,
                    row.getBoolean("released"),
                    Duration.ofMillis(row.getLong("left_millis"))));
        }

        boolean isHeld() {
            return !released && remaining.isPositive();
        }
    }
}
