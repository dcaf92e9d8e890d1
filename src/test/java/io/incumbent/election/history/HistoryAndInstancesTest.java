package io.incumbent.election.history;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.incumbent.election.status.InstanceStatus;
import io.incumbent.election.status.Outage;
import io.incumbent.election.status.StatusEvaluator;
import io.incumbent.election.status.StatusReader;
import io.incumbent.election.wiring.LeadershipStoreProfile;
import io.incumbent.platform.database.schema.DatabaseSetup;
import io.incumbent.stores.NeedsServers;
import io.incumbent.stores.PostgresServer;
import io.quarkus.test.junit.QuarkusTest;
import io.quarkus.test.junit.TestProfile;
import jakarta.inject.Inject;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.eclipse.microprofile.config.ConfigProvider;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@QuarkusTest
@TestProfile(LeadershipStoreProfile.class)
@Timeout(60)
@NeedsServers
class HistoryAndInstancesTest {

    private static final LeadershipQueries.Filter UNFILTERED = new LeadershipQueries.Filter(
            Optional.empty(), Optional.empty(), Optional.empty(), Optional.empty(), Optional.empty());

    @Inject
    LeadershipQueries queries;

    @Inject
    DatabaseSetup database;

    private String url;

    @BeforeEach
    void clearTables() throws InterruptedException {
        database.awaitReady();
        url = ConfigProvider.getConfig().getValue("incumbent.database.url", String.class);
        PostgresServer.execute(url, "TRUNCATE leadership, leadership_history, leadership_gap, instance_metadata");
    }

    @Test
    void returnsEmptyListsForEmptyTables() {
        assertThat(instances(Optional.empty())).isEmpty();
        assertThat(queries.history(UNFILTERED, 10)).isEmpty();
    }

    @Test
    void appliesPerInstanceStaleTimeout() {
        insertInstance("fresh", "29 s", "30 s");
        insertInstance("silent", "31 s", "30 s");
        insertInstance("patient", "31 s", "1 h");

        assertThat(staleInstances(Optional.empty())).containsExactly("silent");
    }

    @Test
    void callerCanOverrideStaleTimeout() {
        insertInstance("fresh", "2 s", "30 s");
        insertInstance("silent", "31 s", "30 s");
        insertInstance("patient", "31 s", "1 h");

        assertThat(staleInstances(Optional.of(Duration.ofMillis(500)))).containsExactly("fresh", "patient", "silent");
        assertThat(staleInstances(Optional.of(Duration.ofSeconds(10)))).containsExactly("patient", "silent");
        assertThat(staleInstances(Optional.of(Duration.ofHours(2)))).isEmpty();
    }

    @Test
    void measuresHeartbeatAgeWithDatabaseClock() {
        insertInstance("silent", "90 s", "30 s");

        assertThat(instances(Optional.empty())).singleElement().satisfies(entry -> {
            assertThat(entry.secondsSinceHeartbeat()).isBetween(90.0, 150.0);
            assertThat(entry.hostname()).isEqualTo("host-of-silent");
            assertThat(entry.version()).isEqualTo("1.2.3");
        });
    }

    @Test
    void reportsTermHolderAsLeader() {
        insertInstance("a", "1 s", "30 s");
        insertInstance("b", "1 s", "30 s");
        setLeader("a", "5 s", "NULL");

        assertThat(leaders(Optional.empty())).containsExactly("a");
    }

    @Test
    void staleTermHolderIsListedButNotAsLeader() {
        insertInstance("a", "31 s", "30 s");
        setLeader("a", "5 s", "NULL");

        assertThat(staleInstances(Optional.empty())).containsExactly("a");
        assertThat(leaders(Optional.empty())).isEmpty();
        assertThat(leaders(Optional.of(Duration.ofHours(1)))).containsExactly("a");
    }

    @Test
    void onlyEligibleLiveStandbyMayTakeOver() {
        insertInstance("leader", "1 s", "30 s");
        setLeader("leader", "5 s", "NULL");
        insertInstance("standby", "1 s", "30 s");
        insertInstance("silent", "31 s", "30 s");
        insertInstance("leaving", "1 s", "30 s");
        PostgresServer.execute(url, "UPDATE instance_metadata SET candidacy = 'draining' WHERE instance = 'leaving'");
        insertInstance("of-a-later-version", "1 s", "30 s");
        PostgresServer.execute(
                url, "UPDATE instance_metadata SET candidacy = 'resting' WHERE instance = 'of-a-later-version'");

        assertThat(instances(Optional.empty()))
                .filteredOn(InstanceStatus::mayTakeOver)
                .extracting(InstanceStatus::instance)
                .containsExactly("standby");
        assertThat(instances(Optional.empty()))
                .extracting(InstanceStatus::candidacy)
                .contains("draining", "resting");
    }

    @Test
    void returnsInstanceMetadataWithNullsForMissingValues() {
        insertInstance("silent", "1 s", "30 s");
        insertInstance("a", "1 s", "30 s");
        PostgresServer.execute(
                url,
                "UPDATE instance_metadata SET name = 'web', ttl = '9 s', margin = '1500 ms', heartbeat = '3 s',"
                        + " address = 'http://web:8080' WHERE instance = 'a'");

        assertThat(instances(Optional.empty()))
                .extracting(
                        InstanceStatus::name,
                        InstanceStatus::ttlMillis,
                        InstanceStatus::marginMillis,
                        InstanceStatus::heartbeatMillis,
                        InstanceStatus::address)
                .containsExactlyInAnyOrder(
                        tuple("web", 9000L, 1500L, 3000L, "http://web:8080"), tuple(null, null, null, null, null));
    }

    @Test
    void holderOfReleasedOrExpiredTermIsNotLeader() {
        insertInstance("a", "1 s", "30 s");
        setLeader("a", "5 s", "clock_timestamp()");
        assertThat(leaders(Optional.empty())).isEmpty();

        setLeader("a", "-5 s", "NULL");
        assertThat(leaders(Optional.empty())).isEmpty();
    }

    @Test
    void historyIsNewestFirstAndLimited() {
        PostgresServer.execute(url, """
                INSERT INTO leadership_history SELECT 'orders', t, 'a/' || t, 'a', 'host-of-a', '2026-01-01T00:00:00Z',
                       'elected', '2026-01-01T00:01:30Z', 'stepped_down' FROM generate_series(1, 5) t;
                INSERT INTO leadership_history VALUES ('invoices', 9, 'x/1', 'x', 'y', clock_timestamp(), 'elected')
                """);

        assertThat(queries.history(UNFILTERED, 2))
                .extracting(LeadershipQueries.Entry::term)
                .containsExactly(5L, 4L);
        assertThat(queries.history(UNFILTERED, 1)).singleElement().satisfies(entry -> {
            assertThat(entry.seconds()).isEqualTo(90.0);
            assertThat(entry.from()).hasToString("2026-01-01T00:00:00Z");
            assertThat(entry.to()).hasToString("2026-01-01T00:01:30Z");
            assertThat(entry.gainedReason()).isEqualTo("elected");
            assertThat(entry.lostReason()).isEqualTo("stepped_down");
        });
    }

    @Test
    void preservesUnknownReasonsFromNewerVersion() {
        PostgresServer.execute(url, """
                INSERT INTO leadership_history VALUES ('orders', 1, 'a/1', 'a', 'h', clock_timestamp(), 'transferred',
                       clock_timestamp(), 'proven_dead')
                """);

        assertThat(queries.history(UNFILTERED, 10)).singleElement().satisfies(entry -> {
            assertThat(entry.gainedReason()).isEqualTo("transferred");
            assertThat(entry.lostReason()).isEqualTo("proven_dead");
        });
    }

    /** An instance that runs a newer version may report a candidacy value that this version does not recognize. */
    @Test
    void listsInstanceWithUnknownCandidacy() {
        insertInstance("a", "1 s", "30 s");
        PostgresServer.execute(url, "UPDATE instance_metadata SET candidacy = 'resting'");

        assertThat(instances(Optional.empty()))
                .extracting(InstanceStatus::instance)
                .containsExactly("a");
    }

    @Test
    void ongoingLeadershipHasNoEndAndReportsElapsedTime() {
        PostgresServer.execute(url, """
                INSERT INTO leadership_history VALUES
                       ('orders', 1, 'a/1', 'a', 'h', clock_timestamp() - interval '60 s', 'elected')
                """);

        assertThat(queries.history(UNFILTERED, 10)).singleElement().satisfies(entry -> {
            assertThat(entry.to()).isNull();
            assertThat(entry.lostReason()).isNull();
            assertThat(entry.seconds()).isBetween(60.0, 120.0);
        });
    }

    @Test
    void returnsDetailsOfLeadershipLoss() {
        PostgresServer.execute(url, """
                INSERT INTO leadership_history VALUES ('orders', 1, 'a/1', 'a', 'h', clock_timestamp(), 'elected',
                       clock_timestamp(), 'stepped_down', 'exit status 3')
                """);

        assertThat(queries.history(UNFILTERED, 10))
                .extracting(LeadershipQueries.Entry::lostDetail)
                .containsExactly("exit status 3");
    }

    @Test
    void latestTermValidityExcludesSafetyMargin() {
        assertThat(queries.latestTerm()).isEmpty();
        insertInstance("a", "1 s", "30 s");
        PostgresServer.execute(url, "UPDATE instance_metadata SET margin = '1 s'");
        setLeader("a", "1 min", "NULL");

        assertThat(queries.latestTerm()).hasValueSatisfying(newest -> {
            assertThat(newest.term()).isEqualTo(7);
            assertThat(newest.instance()).isEqualTo("a");
            assertThat(newest.released()).isFalse();
            assertThat(newest.trustedFor()).isBetween(Duration.ofMillis(1), Duration.ofSeconds(59));
        });

        setLeader("a", "1 s", "clock_timestamp()");
        assertThat(queries.latestTerm()).hasValueSatisfying(newest -> {
            assertThat(newest.released()).isTrue();
            assertThat(newest.trustedFor()).isZero();
        });
    }

    /** A leader that shuts down after its term has expired had been unable to act since its last renewal. */
    @ParameterizedTest
    @CsvSource({"2, true, 1000", "60, false, 61000"})
    void releaseIsPlannedOnlyBeforeTermExpires(int secondsAfterRenewal, boolean planned, long millis) {
        insertInstance("a", "1 s", "30 s");
        PostgresServer.execute(url, """
                UPDATE instance_metadata SET ttl = '9 s';
                INSERT INTO leadership_history
                VALUES ('orders', 1, 'a/1', 'a', 'h', now() - interval '1 h', 'elected', now(), 'shutdown');
                INSERT INTO leadership_gap
                VALUES ('orders', 1, now(), now() + interval '1 s', 2, 'a', 'h', now() - interval '%d s', 'shutdown')
                """.formatted(secondsAfterRenewal));

        var status = StatusEvaluator.evaluate(
                new StatusReader(queries, Optional::empty).evidence("orders", Optional.empty()));

        assertThat(status.outage())
                .extracting(Outage::planned, Outage::millis, Outage::description)
                .containsExactly(planned, millis, "a shut down");
    }

    private List<InstanceStatus> instances(Optional<Duration> staleAfter) {
        return new StatusReader(queries, Optional::empty).instances(staleAfter);
    }

    private List<String> staleInstances(Optional<Duration> staleAfter) {
        return instances(staleAfter).stream()
                .filter(InstanceStatus::stale)
                .map(InstanceStatus::instance)
                .sorted()
                .toList();
    }

    private List<String> leaders(Optional<Duration> staleAfter) {
        return instances(staleAfter).stream()
                .filter(InstanceStatus::leader)
                .map(InstanceStatus::instance)
                .toList();
    }

    private void insertInstance(String instance, String heartbeatAge, String staleAfter) {
        PostgresServer.execute(url, """
                INSERT INTO instance_metadata (can_consent, instance, group_name, hostname, version,
                                               last_heartbeat_at, stale_after)
                VALUES (false, '%1$s', 'orders', 'host-of-%1$s', '1.2.3', clock_timestamp() - interval '%2$s', '%3$s')
                """.formatted(instance, heartbeatAge, staleAfter));
    }

    private void setLeader(String instance, String expiresIn, String releasedAt) {
        PostgresServer.execute(url, "DELETE FROM leadership", """
                INSERT INTO leadership VALUES ('orders', 7, '%1$s/1', '%1$s', 'h', clock_timestamp(), clock_timestamp(),
                       clock_timestamp() + interval '%2$s', %3$s)
                """.formatted(instance, expiresIn, releasedAt));
    }
}
