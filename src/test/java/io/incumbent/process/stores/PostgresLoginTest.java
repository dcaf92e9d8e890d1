package io.incumbent.process.stores;

import static io.incumbent.api.http.Requests.at;
import static io.restassured.RestAssured.given;
import static org.assertj.core.api.Assertions.assertThat;

import io.incumbent.Extended;
import io.incumbent.platform.database.driver.TlsPostgres;
import io.incumbent.platform.tls.NeedsOpenssl;
import io.incumbent.process.InstanceCluster;
import io.incumbent.process.InstanceProcess;
import io.incumbent.stores.NeedsProcesses;
import io.incumbent.stores.PostgresServer;
import io.incumbent.stores.RedisServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Map;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests connection URIs, client certificates and credential rotation with all data sources of a real process. */
@NeedsProcesses
@Extended
@NeedsOpenssl
class PostgresLoginTest {

    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    private static TlsPostgres postgres;
    private static RedisServer redis;

    @BeforeAll
    static void startServers(@TempDir Path certificates) throws IOException, InterruptedException {
        postgres = TlsPostgres.start(certificates);
        redis = RedisServer.start();
    }

    @AfterAll
    static void stopServers() {
        redis.close();
        postgres.close();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "sslmode=verify-full&sslcert=DIR/rsa.crt&sslkey=DIR/rsa.key",
                "sslrootcert=system&sslcert=DIR/ec.crt&sslkey=DIR/ec.key",
                "sslrootcert=system&sslkey=DIR/rsa.p12&sslpassword=secret",
            })
    void becomesLeaderWithSystemCaAndClientCertificate(String parameters) throws IOException {
        var uri = toUri(newDatabase("client"), "client@") + "?" + postgres.expand(parameters);
        try (var cluster =
                cluster(Map.of("INCUMBENT_DATABASE_URL", uri, "SSL_CERT_FILE", postgres.expand("DIR/ca.crt")))) {
            var instance = cluster.start();

            assertThat(cluster.awaitLeader()).isEqualTo(instance);
        }
    }

    @Test
    void becomesLeaderWithVariablesOfHostingPlatform() throws IOException {
        PostgresServer.execute(postgres.server().url(), "CREATE ROLE hosted LOGIN PASSWORD 'hunter2+$$a/b'");
        var uri = toUri(newDatabase("hosted"), "hosted:hunter2+$$a%2Fb@") + "?sslmode=require&connection_limit=1";
        try (var cluster = cluster(Map.of(
                "DATABASE_URL",
                uri,
                "REDIS_URL",
                redis.url(),
                "INCUMBENT_DATABASE_URL",
                "${DATABASE_URL}",
                "INCUMBENT_SCHEMA_DIRECT_URL",
                uri,
                "INCUMBENT_REDIS_HOSTS",
                "${REDIS_URL}"))) {
            cluster.start();

            assertThat(cluster.log(cluster.awaitLeader()))
                    .contains("connection_limit")
                    .doesNotContain("hunter2");
        }
    }

    @Test
    void switchesToNewUserWhenOldOneIsDropped(@TempDir Path directory) throws IOException {
        PostgresServer.execute(
                postgres.server().url(),
                "CREATE ROLE app",
                "CREATE ROLE first LOGIN PASSWORD 'one' IN ROLE app",
                "ALTER ROLE first SET role = app",
                "CREATE ROLE second LOGIN PASSWORD 'two' IN ROLE app");
        var database = newDatabase("app");
        var user = Files.writeString(directory.resolve("user"), "first\n");
        var password = Files.writeString(directory.resolve("password"), "one\n");
        try (var cluster = cluster(Map.of(
                "INCUMBENT_DATABASE_URL", toUri(database, ""),
                "INCUMBENT_DATABASE_USERNAME_FILE", user.toString(),
                "INCUMBENT_DATABASE_PASSWORD_FILE", password.toString()))) {
            var instance = cluster.start();
            cluster.awaitLeader();

            Files.writeString(user, "second\n");
            Files.writeString(password, "two\n");
            PostgresServer.execute(database, "ALTER ROLE first NOLOGIN");
            PostgresServer.execute(
                    database, "SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE usename = 'first'");
            awaitSessionsOf("second", database, instance);

            // Unlike the first user's sessions, these stay open and lose their privileges.
            PostgresServer.execute(database, "CREATE ROLE third LOGIN PASSWORD 'three' IN ROLE app");
            Files.writeString(user, "third\n");
            Files.writeString(password, "three\n");
            PostgresServer.execute(database, "DROP ROLE second");
            awaitSessionsOf("third", database, instance);
            assertThat(cluster.awaitLeader()).isEqualTo(instance);
        }
    }

    /** Waits until both the traffic pool and the coordination pool work and have a session of the user. */
    private static void awaitSessionsOf(String user, String database, InstanceProcess instance) {
        Awaitility.await("sessions of " + user).atMost(TIMEOUT).untilAsserted(() -> {
            given(at(instance.httpPort())).get("/instances").then().statusCode(200);
            assertThat(countPools(database, user)).isEqualTo(2);
        });
    }

    private static int countPools(String database, String user) throws SQLException {
        try (var connection = PostgresServer.connect(database);
                var statement = connection.createStatement();
                var rows = statement.executeQuery("SELECT count(DISTINCT application_name) FROM pg_stat_activity"
                        + " WHERE application_name IN ('incumbent', 'incumbent-coordination') AND usename = '"
                        + user + "'")) {
            rows.next();
            return rows.getInt(1);
        }
    }

    private static String newDatabase(String user) {
        var url = postgres.server().newDatabase();
        PostgresServer.execute(url, "GRANT CREATE ON SCHEMA public TO " + user);
        return url;
    }

    private static String toUri(String jdbcUrl, String userInfo) {
        return jdbcUrl.replace("jdbc:postgresql://", "postgres://" + userInfo);
    }

    private static InstanceCluster cluster(Map<String, String> environment) throws IOException {
        var defaults = InstanceCluster.withOverrides(
                InstanceCluster.FREQUENT_RENEWALS, Map.of("INCUMBENT_REDIS_HOSTS", redis.url()));
        return InstanceCluster.of(InstanceCluster.withOverrides(defaults, environment));
    }
}
