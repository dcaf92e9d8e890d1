package io.incumbent.platform.database.schema;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.incumbent.Extended;
import io.incumbent.platform.config.RunMode;
import io.incumbent.platform.config.TestConfig;
import io.incumbent.platform.logging.Diagnosis;
import io.incumbent.stores.NeedsServers;
import io.incumbent.stores.PostgresServer;
import io.incumbent.stores.ReleasedDatabase;
import java.sql.SQLException;
import java.util.Map;
import java.util.Optional;
import org.flywaydb.core.Flyway;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(120)
@NeedsServers
@Extended
class OldInstancesTest {

    private static final String REVIVE_STANDBY = """
            UPDATE instance_metadata SET last_heartbeat_at = now(), stale_after = '1 hour', group_name = 'payroll'
             WHERE hostname = 'web-1'
            """;

    private final PostgresServer server = PostgresServer.shared();

    @ParameterizedTest
    @ValueSource(strings = {"a50987a", "f42a9e5"})
    void nothingIsMigratedUntilTheInstancesOfAllGroupsAreGone(String release) {
        var url = ReleasedDatabase.restore(server, release);
        PostgresServer.execute(url, REVIVE_STANDBY);
        var before = SchemaSnapshot.columns(url);

        try (var job = SetupRun.start(new SetupRun.Plan(RunMode.MIGRATE, Map.of()), url)) {
            assertThat(job.awaitReady()).isFalse();
            var error = job.status().lastError().orElseThrow();
            assertThat(error.text()).contains("Stop them").containsPattern("\"web-1-\\w+ \\(group payroll\\)\"");
            assertThat(error.publicText()).doesNotContain("web-1", "payroll");
        }
        try (var instance = SetupRun.start(SetupRun.SELF_MIGRATING, url)) {
            await().until(() -> instance.status().attempts() > 2);
            assertThat(SchemaSnapshot.columns(url)).isEqualTo(before);

            PostgresServer.execute(url, "UPDATE instance_metadata SET last_heartbeat_at = now() - interval '2 hours'");

            assertThat(instance.awaitReady()).isTrue();
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            cordoned      | instance_metadata SET last_heartbeat_at = now(), candidacy = 'cordoned'   | true
            stopped       | instance_metadata SET last_heartbeat_at = now(), candidacy = 'draining'   | false
            clock was off | instance_metadata SET last_heartbeat_at = now() + '1 day'                 | false
            held term     | leadership SET expires_at = now() + '1 hour'                              | true
            released term | leadership SET expires_at = now() + '1 hour', released_at = now()         | false
            clock was off | leadership SET expires_at = now() + '1 day', renewed_at = now() + '1 day' | false
            """)
    void onlyFreshHeartbeatsAndHeldTermsCount(String situation, String update, boolean blocks) throws SQLException {
        var url = ReleasedDatabase.restore(server, "f42a9e5");
        PostgresServer.execute(url, "UPDATE " + update);

        assertThat(find(url).isPresent()).as(situation).isEqualTo(blocks);
    }

    @Test
    void migrationContinuesAfterTheFirstReleaseWasConverted() throws SQLException {
        var url = ReleasedDatabase.restore(server, "a50987a");
        try (var connection = PostgresServer.connect(url)) {
            FirstReleaseUpgrade.upgrade(connection, _ -> {});
        }

        assertThat(find(url)).isEmpty();
    }

    @Test
    void rollingUpgradeStartsAtVersion25AndExcludesBuildsBeforeVersion17() throws SQLException {
        var url = server.newDatabase();
        var registerOldBuild = """
                INSERT INTO instance_metadata (instance, group_name, hostname, version, stale_after)
                VALUES ('old', 'orders', 'h', '0.1.0', '1 hour')
                ON CONFLICT (instance) DO UPDATE SET last_heartbeat_at = now()
                """;
        migrate(url, "24");
        PostgresServer.execute(url, registerOldBuild);
        assertThat(find(url)).isPresent();

        migrate(url, "25");
        assertThat(find(url)).isEmpty();

        migrate(url, "latest");
        assertThatThrownBy(() -> PostgresServer.execute(url, registerOldBuild)).hasStackTraceContaining("can_consent");
    }

    private static void migrate(String url, String version) {
        Flyway.configure()
                .dataSource(url, PostgresServer.USER, "")
                .table(SchemaVersion.HISTORY_TABLE)
                .target(version)
                .load()
                .migrate();
    }

    private static Optional<Diagnosis> find(String url) throws SQLException {
        try (var connection = PostgresServer.connect(url)) {
            var config = TestConfig.of(SchemaConfig.class, Map.of());
            return OldInstances.find(connection, SchemaVersion.read(connection, config, "0.2.0"));
        }
    }
}
