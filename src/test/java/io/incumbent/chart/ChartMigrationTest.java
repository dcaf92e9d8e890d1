package io.incumbent.chart;

import static org.assertj.core.api.Assertions.assertThat;

import io.incumbent.process.InstanceProcess;
import io.incumbent.stores.AdministratorSetup;
import io.incumbent.stores.NeedsServers;
import io.incumbent.stores.PostgresServer;
import io.incumbent.stores.ProcessGroup;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the environment of the migration Job, also by running {@code incumbent migrate} in it. */
@NeedsServers
@Tag("helm")
class ChartMigrationTest {

    @TempDir
    private Path directory;

    @Test
    void logsInAsOwnerAlthoughUrlsAndFilesNameInstancesRole() throws Exception {
        try (var postgres = PostgresServer.start()) {
            var database = AdministratorSetup.withScript(postgres, Path.of("deploy/postgresql/setup.sql"));
            var uri = database.url().replace("jdbc:postgresql://", "postgresql://incumbent:secret@");
            var file = Files.writeString(directory.resolve("user"), AdministratorSetup.APPLICATION);
            var job = jobEnvironment(
                    "incumbent.schema.direct-url=" + database.urlOf(AdministratorSetup.APPLICATION),
                    "extraEnv[0].name=INCUMBENT_DATABASE_USERNAME_FILE,extraEnv[0].value=" + file,
                    "extraEnv[1].name=INCUMBENT_DATABASE_PASSWORD_FILE,extraEnv[1].value=/missing");

            assertMigrates(
                    job,
                    Map.of(
                            "stores/database-url",
                            uri,
                            "owner/owner-username",
                            AdministratorSetup.OWNER,
                            "owner/owner-password",
                            "secret"));
        }
    }

    @Test
    void logsInWithOwnUrlAlone() throws Exception {
        try (var postgres = PostgresServer.start()) {
            var database = AdministratorSetup.withScript(postgres, Path.of("deploy/postgresql/setup.sql"));
            var job = jobEnvironment(
                    "incumbent.schema.direct-url=" + database.urlOf(AdministratorSetup.APPLICATION),
                    "migrate.secretKeys.databaseUrl=uri",
                    "migrate.secretKeys.databaseUsername=,migrate.secretKeys.databasePassword=");

            assertMigrates(job, Map.of("owner/uri", database.urlOf(AdministratorSetup.OWNER)));
        }
    }

    @Test
    void replacesInstancesPasswordFromExtraEnv() throws Exception {
        var job = jobEnvironment(
                "stores.secretKeys.databasePassword=",
                "extraEnv[0].name=INCUMBENT_DATABASE_PASSWORD",
                "extraEnv[0].valueFrom.secretKeyRef.name=instances,extraEnv[0].valueFrom.secretKeyRef.key=password",
                "extraEnv[1].name=TZ,extraEnv[1].value=UTC");

        assertThat(job)
                .containsEntry("INCUMBENT_DATABASE_PASSWORD", "owner/owner-password")
                .containsEntry("TZ", "UTC");
    }

    /** The timings limit how long a migration may block the renewals of a running leader. */
    @Test
    void sharesElectionTimingsWithInstances() throws Exception {
        var job = jobEnvironment(
                "incumbent.election.ttl=3s,incumbent.election.margin=600ms",
                "incumbent.election.renew-interval=500ms,incumbent.election.call-timeout=400ms");

        assertThat(job)
                .containsEntry("INCUMBENT_ELECTION_TTL", "3s")
                .containsEntry("INCUMBENT_ELECTION_MARGIN", "600ms")
                .containsEntry("INCUMBENT_ELECTION_RENEW_INTERVAL", "500ms")
                .containsEntry("INCUMBENT_ELECTION_CALL_TIMEOUT", "400ms");
    }

    private static Map<String, String> jobEnvironment(String... values) throws Exception {
        var manifests = HelmChart.render(
                List.of("--values", "helm/incumbent/ci/migrate-values.yaml", "--set-string", String.join(",", values)));
        return Manifests.environment(manifests.job("migrate").at("/spec/template/spec/containers/0"));
    }

    /** Runs the migration, which only the owner has the privileges for. */
    private static void assertMigrates(Map<String, String> job, Map<String, String> secrets) throws Exception {
        // The process group starts commands through a shell, which would remove variables with dots in their names.
        var wrapper = new ArrayList<>(List.of("env"));
        job.forEach((name, value) -> wrapper.add(name + "=" + secrets.getOrDefault(value, value)));
        try (var processes = ProcessGroup.named("incumbent-migration-job").open()) {
            var launch = new InstanceProcess.Launch(
                    Path.of("target/quarkus-app/quarkus-run.jar").toAbsolutePath(),
                    0,
                    0,
                    Map.of(),
                    processes.directory().resolve("migrate.log"),
                    List.of("migrate"),
                    wrapper);
            var migration = InstanceProcess.start(processes, launch);

            assertThat(migration.exit())
                    .succeedsWithin(Duration.ofMinutes(3))
                    .as(() -> migration.logTail(10))
                    .isEqualTo(0);
        }
    }
}
