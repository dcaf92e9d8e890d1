package io.incumbent.election.postgres;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.incumbent.election.EndReason;
import io.incumbent.election.LeaderRecord;
import io.incumbent.election.Term;
import io.incumbent.election.postgres.LeadershipStoreFixture.Instance;
import io.incumbent.election.protocol.ReadResponse;
import io.incumbent.election.protocol.TermResponse.Granted;
import io.incumbent.election.protocol.TermResponse.Rejected;
import io.incumbent.election.protocol.Timing;
import io.incumbent.election.protocol.VerifyResponse;
import io.incumbent.platform.config.Identities;
import io.incumbent.stores.NeedsServers;
import io.incumbent.stores.PostgresServer;
import java.sql.SQLException;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.Optional;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@NeedsServers
class LeadershipTableTest {

    private static final Duration HALF_TTL = LeadershipStoreFixture.TTL.dividedBy(2);

    private static LeadershipStoreFixture store;
    private Instance a;
    private Instance b;

    @BeforeAll
    static void startServer() {
        store = LeadershipStoreFixture.create();
    }

    @BeforeEach
    void clearStore() {
        store.clear();
        a = store.instance("a");
        b = store.instance("b");
    }

    @Test
    void firstClaimGetsFirstTerm() {
        var record = a.claimOrFail(1);

        assertThat(record).isEqualTo(new LeaderRecord(a.bid(1), new Term(1), "host-of-a", record.since()));
        assertThat(a.readBack()).isEqualTo(new VerifyResponse.Observed(Optional.of(record)));
    }

    @Test
    void rejectsClaimOfHeldTermAndReturnsHolder() {
        var record = a.claimOrFail(1);

        assertThat(b.claim(1)).isInstanceOfSatisfying(Rejected.class, rejected -> {
            assertThat(rejected.holder()).contains(record);
            assertThat(rejected.remaining()).isCloseTo(LeadershipStoreFixture.TTL, Duration.ofSeconds(5));
            assertThat(rejected.remaining()).isLessThanOrEqualTo(LeadershipStoreFixture.TTL);
        });
    }

    /** The heartbeat also executes the claim statement to warm it up. That execution must never acquire a term. */
    @Test
    void heartbeatNeitherClaimsNorReleases() {
        a.writeHeartbeat();
        assertThat(store.rows("SELECT * FROM leadership")).isEmpty();

        var record = a.claimOrFail(1);
        a.writeHeartbeat();
        b.writeHeartbeat();
        assertThat(a.readBack()).isEqualTo(new VerifyResponse.Observed(Optional.of(record)));

        a.release(1, EndReason.STEPPED_DOWN);
        b.writeHeartbeat();
        assertThat(b.claimOrFail(1).term()).isEqualTo(new Term(2));
    }

    @Test
    void grantsNextTermAfterExpiry() {
        a.claimOrFail(1);
        store.advanceTime("11 s");

        assertThat(b.claimOrFail(1).term()).isEqualTo(new Term(2));
    }

    @Test
    void grantsNextTermImmediatelyAfterRelease() {
        a.claimOrFail(1);
        a.release(1, EndReason.STEPPED_DOWN);

        assertThat(b.claimOrFail(1).term()).isEqualTo(new Term(2));
    }

    @Test
    void newTermExceedsHighestTermInEitherStore() {
        a.claimOrFail(1);
        a.release(1, EndReason.STEPPED_DOWN);
        assertThat(b.claim(1, new Term(41)))
                .isInstanceOfSatisfying(
                        Granted.class,
                        granted -> assertThat(granted.record().term()).isEqualTo(new Term(42)));
        b.release(1, EndReason.STEPPED_DOWN);

        assertThat(a.claim(2, new Term(5)))
                .isInstanceOfSatisfying(
                        Granted.class,
                        granted -> assertThat(granted.record().term()).isEqualTo(new Term(43)));
    }

    @Test
    void termIncreasesAfterLeadershipRowIsDeleted() {
        a.claimOrFail(1);
        store.execute("DELETE FROM leadership");

        assertThat(b.claimOrFail(1).term()).isEqualTo(new Term(2));
    }

    @Test
    void repeatedClaimGetsSameTerm() {
        var record = a.claimOrFail(1);

        assertThat(a.claimOrFail(1)).isEqualTo(record);
        assertThat(store.rows("SELECT count(*) FROM leadership_history")).containsExactly("1");
    }

    @Test
    void rejectsClaimThatArrivesAfterItsRelease() {
        a.release(1, EndReason.UNVERIFIED);

        assertThat(a.claim(1)).isEqualTo(new Rejected(Optional.empty(), Duration.ZERO));
        assertThat(a.claimOrFail(2).term()).isEqualTo(new Term(1));
    }

    @Test
    void releasedBidCannotRegainLeadership() {
        var term = a.claimOrFail(1).term();
        a.release(1, EndReason.UNVERIFIED);

        assertThat(a.claim(1)).isEqualTo(new Rejected(Optional.empty(), Duration.ZERO));
        assertThat(a.renew(1, term)).isEqualTo(new Rejected(Optional.empty(), Duration.ZERO));
        assertThat(a.readBack()).isEqualTo(new VerifyResponse.Observed(Optional.empty()));
    }

    @Test
    void renewalExtendsTermFromNow() {
        var record = a.claimOrFail(1);
        store.advanceTime("8 s");

        assertThat(a.renew(1, record.term())).isInstanceOf(Granted.class);
        assertThat(store.rows("SELECT expires_at > clock_timestamp() + interval '9 s',"
                        + " expires_at - renewed_at < interval '10.1 s' FROM leadership"))
                .containsExactly("t t");
    }

    @Test
    void renewsExpiredTermIfUnclaimed() {
        var term = a.claimOrFail(1).term();
        store.advanceTime("1 h");

        assertThat(a.renew(1, term))
                .isInstanceOfSatisfying(
                        Granted.class,
                        granted -> assertThat(granted.record().term()).isEqualTo(term));
    }

    @Test
    void lateRenewalDoesNotOverwriteNewTerm() {
        var oldTerm = a.claimOrFail(1).term();
        store.advanceTime("11 s");
        var record = b.claimOrFail(1);
        var before = store.rows("SELECT * FROM leadership");

        assertThat(a.renew(1, oldTerm))
                .isInstanceOfSatisfying(
                        Rejected.class,
                        rejected -> assertThat(rejected.holder()).contains(record));
        assertThat(store.rows("SELECT * FROM leadership")).isEqualTo(before);
    }

    @Test
    void releaseDoesNotAffectOtherBids() {
        a.claimOrFail(1);
        store.advanceTime("11 s");
        var record = b.claimOrFail(1);

        a.release(1, EndReason.SHUTDOWN);

        assertThat(b.readBack()).isEqualTo(new VerifyResponse.Observed(Optional.of(record)));
    }

    @Test
    void releaseRecordsReasonInHistory() {
        long bid = 0;
        for (var reason : EndReason.values()) {
            bid++;
            var term = a.claimOrFail(bid).term();
            a.release(bid, reason);
            assertThat(store.rows("SELECT gained_reason, lost_reason, lost_at >= gained_at, hostname"
                            + " FROM leadership_history WHERE term = " + term))
                    .containsExactly("elected " + reason.code() + " t host-of-a");
        }
    }

    @Test
    void recordsTermExpiryAsEndTimeOfCrashedLeader() {
        a.claimOrFail(1);
        store.execute("UPDATE leadership_history SET gained_at = gained_at - interval '1 h'");
        store.advanceTime("1 h");
        var expired = store.rows("SELECT expires_at FROM leadership");

        b.claimOrFail(1);

        assertThat(store.rows("SELECT lost_reason FROM leadership_history WHERE term = 1"))
                .containsExactly(EndReason.EXPIRED.code());
        assertThat(store.rows("SELECT lost_at FROM leadership_history WHERE term = 1"))
                .isEqualTo(expired);
        assertThat(store.rows("SELECT instance FROM leadership_history WHERE lost_at IS NULL"))
                .containsExactly("b");
    }

    @Test
    void groupsHaveIndependentTerms() {
        a.claimOrFail(1);
        var other = new Instance(
                store.url,
                Identities.registered("invoices", "c", "host-of-c", "1"),
                LeadershipStoreFixture.TTL,
                Duration.ofSeconds(30));

        assertThat(other.claimOrFail(1).term()).isEqualTo(new Term(1));
    }

    @Test
    void timestampsComeFromDatabase() {
        var record = a.claimOrFail(1);

        var clock = store.rows("SELECT extract(epoch FROM clock_timestamp() - elected_at) < 5, term FROM leadership");
        assertThat(clock).containsExactly("t 1");
        assertThat(record.since().truncatedTo(ChronoUnit.MILLIS))
                .isEqualTo(electedAt().truncatedTo(ChronoUnit.MILLIS));
    }

    private static Duration timeUntilExpiry() {
        return Duration.ofMillis(Long.parseLong(
                store.rows("SELECT (1000 * extract(epoch FROM expires_at - clock_timestamp()))::bigint FROM leadership")
                        .getFirst()));
    }

    private java.time.Instant electedAt() {
        return java.time.Instant.ofEpochMilli(
                Long.parseLong(store.rows("SELECT floor(extract(epoch FROM elected_at) * 1000)::bigint FROM leadership")
                        .get(0)));
    }

    @ParameterizedTest
    @ValueSource(strings = {"-infinity", "1970-01-01", "4713-01-01 BC"})
    void termThatExpiredLongAgoIsFree(String expiresAt) {
        a.claimOrFail(1);
        store.execute("UPDATE leadership SET expires_at = '" + expiresAt + "'");

        assertThat(b.claimOrFail(1).term()).isEqualTo(new Term(2));
    }

    @ParameterizedTest
    @ValueSource(strings = {"infinity", "294276-12-31", "2100-01-01"})
    void claimOrReadCapsFarFutureExpiryAtTtl(String expiresAt) {
        a.claimOrFail(1);
        store.execute("UPDATE leadership SET expires_at = '" + expiresAt + "'");

        assertThat(b.claim(1))
                .isInstanceOfSatisfying(
                        Rejected.class,
                        rejected -> assertThat(rejected.remaining()).isBetween(HALF_TTL, LeadershipStoreFixture.TTL));
        store.execute("UPDATE leadership SET expires_at = '" + expiresAt + "'");
        b.read();
        assertThat(timeUntilExpiry()).isBetween(HALF_TTL, LeadershipStoreFixture.TTL);
    }

    @Test
    void keepsExpiryThatIsWithinTtl() {
        a.claimOrFail(1);
        store.execute("UPDATE leadership SET expires_at = clock_timestamp() + ttl / 2");

        b.read();
        b.claim(1);

        assertThat(timeUntilExpiry()).isBetween(Duration.ZERO, LeadershipStoreFixture.TTL.dividedBy(2));
    }

    /**
     * A read caps an expiry that is too far in the future. If the read waits for the row lock of a concurrent renewal,
     * it must not overwrite the expiry that the renewal sets.
     */
    @Test
    void cappingExpiryDoesNotShortenConcurrentRenewal() throws Exception {
        a.claimOrFail(1);
        store.execute("UPDATE leadership SET expires_at = 'infinity'");
        try (var renewal = PostgresServer.connect(store.url);
                var statement = renewal.createStatement();
                var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            renewal.setAutoCommit(false);
            statement.execute("SELECT FROM leadership FOR UPDATE");
            var read = threads.submit(b::read);
            await("the read waits for the row lock")
                    .until(() -> !store.rows("SELECT 1 FROM pg_stat_activity WHERE datname = current_database()"
                                    + " AND wait_event_type = 'Lock'")
                            .isEmpty());

            statement.execute("UPDATE leadership SET renewed_at = now, expires_at = now + ttl"
                    + " FROM (SELECT clock_timestamp() AS now) clock");
            renewal.commit();
            read.get();
        }
        assertThat(store.rows("SELECT expires_at = renewed_at + ttl FROM leadership"))
                .containsExactly("t");
    }

    /**
     * Only a manual edit can make the TTL invalid. The holder may still be alive, so the expiry must not be shortened.
     */
    @ParameterizedTest
    @ValueSource(strings = {"ttl = NULL", "ttl = interval '-1 s'", "ttl = interval '9000 years'"})
    void leavesRowWithInvalidTtlUnchanged(String assignment) {
        a.claimOrFail(1);
        store.execute("UPDATE leadership SET expires_at = 'infinity', " + assignment);

        assertThat(b.read()).isEqualTo(ReadResponse.HELD);
        assertThat(b.claim(1))
                .isInstanceOfSatisfying(
                        Rejected.class,
                        rejected -> assertThat(rejected.remaining()).isGreaterThan(Timing.MAX_TTL));
    }

    /**
     * The maximum term can only be reached by editing the row manually. The SQLSTATE is checked because it selects the
     * error message that tells the operator how to recover.
     */
    @Test
    void claimAfterMaximumTermFailsWithCheckViolation() {
        a.claimOrFail(1);
        store.execute("UPDATE leadership SET term = 999999999999999999, released_at = clock_timestamp()");

        assertThatThrownBy(() -> b.claim(1))
                .hasCauseInstanceOf(SQLException.class)
                .cause()
                .hasFieldOrPropertyWithValue("SQLState", "23514")
                .hasMessageContaining("leadership_term_is_not_too_large");
    }

    /** The Redis scripts cannot parse a term this large, so a leader with such a term could never be verified. */
    @ParameterizedTest
    @ValueSource(strings = {"leadership", "leadership_history"})
    void constraintRejectsTermTooLargeForRedis(String table) {
        a.claimOrFail(1);

        assertThatThrownBy(() -> store.execute("UPDATE " + table + " SET term = 1000000000000000000"))
                .hasMessageContaining("_term_is_not_too_large");
    }

    @Test
    void everyTableAndColumnHasComment() {
        assertThat(store.rows("""
                SELECT c.relname, a.attname FROM pg_class c \
                LEFT JOIN pg_attribute a ON a.attrelid = c.oid AND a.attnum >= 0
                 WHERE c.relnamespace = 'public'::regnamespace AND c.relkind IN ('r', 'v')
                   AND c.relname <> 'flyway_schema_history'
                   AND (obj_description(c.oid) IS NULL OR col_description(c.oid, a.attnum) IS NULL)
                """)).isEmpty();
    }
}
