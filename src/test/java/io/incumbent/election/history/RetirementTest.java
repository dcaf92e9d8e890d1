package io.incumbent.election.history;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.incumbent.election.postgres.LeadershipStoreFixture;
import io.incumbent.election.wiring.LeadershipStoreProfile;
import io.incumbent.platform.database.schema.DatabaseSetup;
import io.incumbent.stores.NeedsServers;
import io.incumbent.stores.PostgresServer;
import io.quarkus.test.junit.QuarkusTest;
import io.quarkus.test.junit.TestProfile;
import jakarta.inject.Inject;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.FutureTask;
import org.eclipse.microprofile.config.ConfigProvider;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@QuarkusTest
@TestProfile(LeadershipStoreProfile.class)
@Timeout(60)
@NeedsServers
class RetirementTest {

    @Inject
    DatabaseSetup database;

    private String url;

    /** The leader crashed a minute ago, and could not ride through. */
    @BeforeEach
    void insertGroup() throws InterruptedException {
        database.awaitReady();
        url = ConfigProvider.getConfig().getValue("incumbent.database.url", String.class);
        PostgresServer.execute(url, """
                INSERT INTO leadership (group_name, term, bid, instance, hostname, elected_at, renewed_at, expires_at)
                SELECT 'old', 4, 'old-1/1', 'old-1', 'h', at, at, at FROM (SELECT now() - interval '1 min') t (at);
                INSERT INTO instance_metadata
                    (can_consent, instance, group_name, hostname, version, last_heartbeat_at, stale_after,
                     ride_through_obstacle)
                VALUES (false, 'old-1', 'old', 'h', '1', now() - interval '9 days', '1 ms', 'Disabled.');
                INSERT INTO leadership_jobs (group_name) VALUES ('old')""");
    }

    @AfterEach
    void deleteGroup() {
        for (var table : List.of("leadership", "instance_metadata", "leadership_jobs", "leadership_orders")) {
            PostgresServer.execute(url, "DELETE FROM " + table + " WHERE group_name = 'old'");
        }
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            valid term       | leadership SET expires_at = 'infinity'                              | false | true
            recent heartbeat | instance_metadata SET last_heartbeat_at = now(), stale_after = '1h' | false | true
            server restarted | instance_metadata SET stale_after = '8 days'                        | false | true
            could ride       | instance_metadata SET ride_through_obstacle = ''                    | false | true
            earlier release  | instance_metadata SET ride_through_obstacle = NULL                  | false | true
            outdated report  | instance_metadata SET ride_through_obstacle = 'No replica.'         | true  | true
            past the limit   | leadership SET expires_at = now() - interval '6 min'                | true  | false
            released         | leadership SET released_at = now()                                  | true  | false
            stopped          | instance_metadata SET candidacy = 'draining', stale_after = '1 y'   | false | false
            """)
    void rejectsGroupThatMayBeRunning(String name, String change, boolean rideThrough, boolean running)
            throws SQLException {
        PostgresServer.execute(url, "UPDATE " + change + " WHERE group_name = 'old'");

        assertThat(retire("old", rideThrough))
                .isInstanceOf(running ? Retirement.Running.class : Retirement.Retired.class);
        assertThat(rowsOf("instance_metadata") + rowsOf("leadership_jobs")).isEqualTo(running ? 2 : 0);
        assertThat(rowsOf("leadership")).isOne();
    }

    @Test
    void canBeRepeatedButRejectsUnknownGroup() throws SQLException {
        assertThat(List.of(retire("old", false), retire("old", false))).containsOnly(new Retirement.Retired());
        assertThat(rowsOf("leadership_orders")).isOne();
        assertThat(retire("odl", false)).isEqualTo(new Retirement.UnknownGroup());
    }

    @Test
    void waitsForJobThatIsRegistering() throws Exception {
        var result = retireDuring("""
                INSERT INTO instance_metadata (can_consent, instance, group_name, hostname, version)
                VALUES (false, 'n', 'old', 'h', '1');
                INSERT INTO leadership_jobs (group_name) SELECT 'old' WHERE false""");

        assertThat(result).isInstanceOf(Retirement.Running.class);
    }

    @Test
    void keepsInstanceThatReturnsConcurrently() throws Exception {
        retireDuring("UPDATE instance_metadata SET last_heartbeat_at = now() WHERE group_name = 'old'");

        assertThat(rowsOf("instance_metadata")).isOne();
    }

    private Retirement.Result retireDuring(String transaction) throws Exception {
        try (var other = PostgresServer.connect(url)) {
            other.setAutoCommit(false);
            other.createStatement().execute(transaction);
            var result = new FutureTask<>(() -> retire("old", false));
            Thread.startVirtualThread(result);
            var waiting =
                    "SELECT 1 FROM pg_stat_activity WHERE wait_event_type = 'Lock' AND datname = current_database()";
            await().forever()
                    .until(() -> result.isDone()
                            || !LeadershipStoreFixture.rows(url, waiting).isEmpty());
            other.commit();
            return result.get();
        }
    }

    private Retirement.Result retire(String group, boolean rideThrough) throws SQLException {
        try (var connection = PostgresServer.connect(url)) {
            return new Retirement(group, "h", "", rideThrough, Duration.ofMinutes(5)).execute(connection);
        }
    }

    private int rowsOf(String table) {
        return LeadershipStoreFixture.rows(url, "SELECT 1 FROM " + table + " WHERE group_name = 'old'")
                .size();
    }
}
