package io.incumbent.process.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.incumbent.Extended;
import io.incumbent.platform.config.SettingNames;
import io.incumbent.platform.tls.TestCa;
import io.incumbent.process.HttpReceiver;
import io.incumbent.process.InstanceCluster;
import io.incumbent.stores.NeedsProcesses;
import io.incumbent.stores.Ports;
import io.incumbent.stores.PostgresServer;
import io.incumbent.stores.RedisServer;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Runs {@code incumbent check} as a process. */
@NeedsProcesses
@Extended
class CheckCommandTest {

    private static final String SECRET = "hunter2";

    @Test
    void reportsWithoutChangingAnything(@TempDir Path directory) throws Exception {
        var postgres = PostgresServer.shared();
        var database = postgres.newDatabase();
        try (var redis = RedisServer.start();
                var target = HttpReceiver.start();
                var cluster = InstanceCluster.of(InstanceCluster.storeEnvironment(postgres, database, redis))) {
            var settings = settings(database, target, directory);

            var first = run(cluster, settings, 0, "check");
            assertThat(first)
                    .contains("incumbent.delivery.authorization=*** (environment)")
                    .containsPattern("warning +config.settings .*incumbent.schema.lock-timeout")
                    .containsPattern("warning +config.settings .*PGSSLMODE")
                    .containsPattern("ok +target")
                    .doesNotContain("incumbent.schema.mode", "incumbent.election.ttl=");
            assertThat(cluster.rows("SELECT relname FROM pg_class WHERE relnamespace = 'public'::regnamespace"))
                    .isEmpty();
            assertThat(redis.<Long>withClient(client -> client.dbSize())).isZero();
            assertThat(target.requests()).isEmpty();
            assertThat(directory).isEmptyDirectory();
        }
    }

    private static Map<String, String> settings(String database, HttpReceiver target, Path directory) {
        return Map.of(
                "INCUMBENT_DATABASE_URL",
                database + "?password=" + SECRET + "&" + InstanceCluster.LONG_LOGIN_TIMEOUTS,
                "INCUMBENT_DISPATCH_URL",
                target.url() + "?code=" + SECRET,
                "INCUMBENT_DELIVERY_AUTHORIZATION",
                "Bearer " + SECRET,
                "INCUMBENT_INSTANCE_RUNTIME_DIRECTORY",
                directory.toString(),
                "INCUMBENT_SCHEMA_LOCK_TIMEOUT",
                "1h",
                "INCUMBENT_ELECTION_CALL_TIMEOUT",
                "3s",
                "PGSSLMODE",
                "verify-full",
                "INCUMBENT_SCHEMA_MODE",
                "self",
                "QUARKUS_LOG_FILE_ENABLED",
                "true",
                "QUARKUS_LOG_FILE_PATH",
                directory.resolve("log").toString());
    }

    @Test
    void reportsInvalidSettingsNextToRunningLeader(@TempDir Path directory) throws Exception {
        var postgres = PostgresServer.shared();
        var database = InstanceCluster.migratedDatabase(postgres);
        try (var redis = RedisServer.start();
                var target = HttpReceiver.start();
                var cluster = InstanceCluster.of(InstanceCluster.storeEnvironment(postgres, database, redis))) {
            var settings = settings(database, target, directory);
            // The check uses the leader's ports. The unknown variable fails, but does not hide the other checks.
            var leader = cluster.start(InstanceCluster.STALL_TOLERANT_TIMINGS);
            cluster.awaitLeader();
            var beside = InstanceCluster.withOverrides(
                    settings,
                    Map.of(
                            "QUARKUS_HTTP_PORT", Integer.toString(leader.httpPort()),
                            "QUARKUS_MANAGEMENT_PORT", Integer.toString(leader.managementPort()),
                            "INCUMBENT_DATABASE_PASWORD", SECRET));
            var report = new JsonObject(run(cluster, beside, 1, "check", "--json", "--all"));
            assertThat(report.getString("status")).isEqualTo("failed");
            assertThat(fields(report, "checks", "name", "status"))
                    .contains(
                            "config.environment failed", "postgresql.schema ok", "group.settings ok", "redis.lease ok")
                    .contains("port.http ok", "port.management ok")
                    .filteredOn(check -> check.endsWith("failed"))
                    .hasSize(1);
            assertThat(fields(report, "settings", "key", "value", "origin"))
                    .contains("incumbent.election.ttl 9s default", "incumbent.schema.mode self environment");
            assertThat(cluster.rows("SELECT instance FROM instance_metadata")).hasSize(1);

            var invalid = InstanceCluster.withOverrides(settings, Map.of("INCUMBENT_ELECTION_TTL", "soon"));
            var rejected = new JsonObject(run(cluster, invalid, 1, "check", "--json"));
            assertThat(fields(rejected, "checks", "name", "status"))
                    .contains("config.settings failed", "redis skipped");
            assertThat(fields(rejected, "settings", "key", "value")).contains("incumbent.election.ttl soon");

            var missingFile = directory.resolve("missing.properties").toString();
            var unread = new JsonObject(run(cluster, settings, 1, "check", "--json", "--config", missingFile));
            assertThat(fields(unread, "checks", "name", "status")).contains("config.files failed", "redis skipped");
        }
    }

    /** The stores are down, which does not affect these checks. */
    @Test
    void reportsWhatWouldStopOrWeakenInstance(@TempDir Path directory) throws Exception {
        try (var application = HttpReceiver.start();
                var cluster = InstanceCluster.of(Map.of(
                        "INCUMBENT_DATABASE_URL",
                        "jdbc:postgresql://127.0.0.1:" + Ports.free() + "/incumbent",
                        "INCUMBENT_ELECTION_LEASE_STORE",
                        "postgresql"))) {
            var settings = Map.of(
                    "INCUMBENT_GROUP", "orders",
                    "QUARKUS_HTTP_PORT", Integer.toString(application.port()),
                    "QUARKUS_MANAGEMENT_HOST_ENABLED", "false",
                    "INCUMBENT_SOURCES_SHOP_SCHEME", "github",
                    "INCUMBENT_SOURCES_SHOP_SECRET", SECRET.repeat(3),
                    "INCUMBENT_INSTANCE_RUNTIME_DIRECTORY",
                            directory.resolve("missing").toString(),
                    "QUARKUS_HTTP_INSECURE_REQUESTS", "redirect",
                    "INCUMBENT_ROUTING", "label",
                    "INCUMBENT_KUBERNETES_CREDENTIALS", directory.toString());

            var report = new JsonObject(run(cluster, settings, 1, "check", "--json"));

            assertThat(fields(report, "checks", "name", "status"))
                    .contains("config.environment warning", "port.http warning", "target warning", "routing failed")
                    .contains("runtime-directory warning", "port.https failed")
                    .noneMatch(check -> check.startsWith("port.management"));
        }
    }

    /** None of these settings takes effect in the process that checks them. The stores are down. */
    @Test
    void failsForFilesWithWhichUnitCannotStart(@TempDir Path directory) throws Exception {
        var properties = Files.writeString(directory.resolve("a.properties"), "incumbent.proxy.target=http://[::1]:1");
        var shared = Files.writeString(directory.resolve("shared.env"), """
                QUARKUS_CONFIG_LOCATIONS=%s
                QUARKUS_HTTP_HOST=127.0.0.1
                INCUMBENT_KUBERNETES_WORKLOAD_SELECTOR=app=shop # A comment.
                INCUMBENT_KUBERNETES_CREDENTIALS=%s
                """.formatted(properties, directory));
        var own = Files.writeString(directory.resolve("shop.env"), "QUARKUS_HTTP_HOST=192.0.2.1");
        String[] command = {"check", "--json", "--config", shared.toString(), "--config", own.toString()};
        var port = Integer.toString(Ports.free());
        var samePorts = Map.of("QUARKUS_MANAGEMENT_PORT", port, "INCUMBENT_PROXY_PORT", port);
        var launcher = List.of("env", "--unset=QUARKUS_HTTP_HOST");
        try (var cluster = InstanceCluster.of(InstanceCluster.unreachableStores(), launcher)) {
            assertThat(fields(new JsonObject(run(cluster, samePorts, 1, command)), "checks", "name", "status"))
                    .contains("config.files warning", "port.http failed", "port.proxy failed", "routing failed");

            var limits = Map.of(
                    "QUARKUS_HTTP_IDLE_TIMEOUT",
                    "30d",
                    "QUARKUS_MANAGEMENT_LIMITS_MAX_HEADER_SIZE",
                    "10G",
                    "QUARKUS_HTTP_HOST",
                    "127.0.0.1");
            assertThat(fields(new JsonObject(run(cluster, limits, 1, "check", "--json")), "checks", "name", "status"))
                    .contains("port.http failed", "port.management failed");

            var invalid = Map.of(
                    "quarkus.log.console.level",
                    "loud",
                    "quarkus.log.console.format",
                    "%Z%",
                    "quarkus.http.accept-backlog",
                    "-5",
                    "quarkus.http.io-threads",
                    "0");
            for (var setting : invalid.entrySet()) {
                var variable = Map.of(SettingNames.toVariable(setting.getKey()), setting.getValue());
                assertThat(run(cluster, variable, 1, "check"))
                        .containsPattern("failed +config.settings .*" + setting.getKey());
            }
        }
    }

    @Test
    void namesDataSourceWhoseUrlDoesNotWork() throws Exception {
        var postgres = PostgresServer.shared();
        var database = postgres.newDatabase();
        var timeouts = "?" + InstanceCluster.LONG_LOGIN_TIMEOUTS;
        try (var cluster = InstanceCluster.of(Map.of(
                "INCUMBENT_DATABASE_URL",
                database + timeouts,
                "INCUMBENT_DATABASE_USERNAME",
                PostgresServer.USER,
                "INCUMBENT_ELECTION_LEASE_STORE",
                "postgresql",
                "QUARKUS_DATASOURCE_COORDINATION_JDBC_URL",
                database + "x" + timeouts))) {
            var blamed = "key=quarkus.datasource.coordination.jdbc.url value=" + database + "x ";
            var instance = cluster.start();
            await().atMost(InstanceCluster.START_TIMEOUT)
                    .until(() -> cluster.log(instance).contains(blamed));

            var otherDatabase = Map.of("QUARKUS_DATASOURCE_VERIFY_JDBC_URL", postgres.newDatabase() + timeouts);
            assertThat(run(cluster, otherDatabase, 1, "check")).contains(blamed, "quarkus.datasource.verify.jdbc.url");
        }
    }

    @Test
    @EnabledIf("io.incumbent.platform.tls.TestCa#isOpensslInstalled")
    void warnsAboutCaThatRedisDoesNotUse(@TempDir Path directory) throws Exception {
        var warning = "warning +config.settings .*trust-store";
        var ca = TestCa.create(directory, "ca").certificate().toString();
        try (var cluster = InstanceCluster.of(Map.of(
                "INCUMBENT_DATABASE_URL",
                "jdbc:postgresql://127.0.0.1:" + Ports.free() + "/incumbent",
                "INCUMBENT_REDIS_HOSTS",
                "rediss://127.0.0.1:" + Ports.free(),
                "QUARKUS_TLS_TRUST_STORE_PEM_CERTS",
                ca,
                "QUARKUS_TLS_REDIS_TRUST_STORE_PEM_CERTS",
                ca))) {
            assertThat(run(cluster, Map.of(), 1, "check"))
                    .contains("quarkus.tls.redis.trust-store", "quarkus.tls.trust-store")
                    .containsPattern(warning);
            assertThat(run(cluster, Map.of("QUARKUS_REDIS_TLS_CONFIGURATION_NAME", "redis"), 1, "check"))
                    .doesNotContainPattern(warning);
            assertThat(run(cluster, Map.of("QUARKUS_REDIS_TLS_TRUST_ALL", "true"), 1, "check"))
                    .containsPattern("failed +config.settings .*quarkus.redis.tls");
        }
    }

    /** Returns the output, including standard error. */
    @Test
    @EnabledOnOs(OS.LINUX)
    void listsJobsOfCrontabDespiteInvalidSettings(@TempDir Path directory) throws Exception {
        var file = Files.writeString(directory.resolve("jobs"), "# incumbent: name=backup\n@daily backup " + SECRET);
        var invalid = Map.of("INCUMBENT_ELECTION_TTL", "soon");
        try (var cluster = InstanceCluster.of(InstanceCluster.unreachableStores())) {
            var report = new JsonObject(run(cluster, invalid, 1, "check", "--json", "--crontab", file.toString()));

            assertThat(fields(report, "checks", "name", "status"))
                    .contains("config.settings failed", "crontab ok", "crontab.daemon ok");
            assertThat(fields(report, "jobs", "name", "line")).containsExactly("backup 2");
        }
    }

    private static String run(InstanceCluster cluster, Map<String, String> settings, int exitCode, String... arguments)
            throws IOException {
        var output = cluster.execute(settings, exitCode, arguments);
        assertThat(output).doesNotContain(SECRET);
        return output;
    }

    private static List<String> fields(JsonObject report, String array, String... names) {
        var items = report.getJsonArray(array);
        return IntStream.range(0, items.size())
                .mapToObj(items::getJsonObject)
                .map(item -> List.of(names).stream().map(item::getString).collect(Collectors.joining(" ")))
                .toList();
    }
}
