package io.incumbent.process.cuts;

import static io.incumbent.process.InstanceCluster.withOverrides;
import static java.util.Map.entry;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.incumbent.election.postgres.LeadershipStoreFixture;
import io.incumbent.process.InstanceCluster;
import io.incumbent.process.InstanceProcess;
import io.incumbent.stores.AdministratorSetup;
import io.incumbent.stores.PostgresServer;
import io.incumbent.stores.ProcessGroup;
import io.incumbent.stores.wire.CuttingProxy;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;

/** The hosts of one case of {@link CutExchangesTest}, in their own database. Only the victim is behind the proxy. */
final class CutGroup implements AutoCloseable {

    private static final int HOSTS = 3;

    /** Each host has an HTTP port and a management port. */
    static final int PORTS = 2 * HOSTS;

    static final Duration TIMEOUT = Duration.ofMinutes(1);

    private static final Duration POLL_INTERVAL = Duration.ofMillis(200);
    private static final Path TOKEN_FILE = Path.of("src/test/resources/operators.txt");
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final Map<String, String> SETTINGS = Map.ofEntries(
            entry("INCUMBENT_ELECTION_TTL", "4s"),
            entry("INCUMBENT_ELECTION_RENEW_INTERVAL", "1500ms"),
            entry("INCUMBENT_ELECTION_CALL_TIMEOUT", "1500ms"),
            entry("INCUMBENT_ELECTION_MARGIN", "300ms"),
            entry("INCUMBENT_DATABASE_USERNAME", AdministratorSetup.APPLICATION),
            entry("INCUMBENT_SCHEMA_MODE", "external"),
            entry("INCUMBENT_SIGNALS_AUTHENTICATION", "none"),
            entry("INCUMBENT_DISPATCH_CLAIM_LEASE", "4s"),
            entry("INCUMBENT_DISPATCH_POLL_INTERVAL", "1s"),
            entry("INCUMBENT_ACCESS_OPERATORS_FILE", TOKEN_FILE.toString()));

    private static final String LOCK_HOLDERS = """
            SELECT pid, usename, application_name, state, wait_event, 'age=' || now() - xact_start,
                   'blockedBy=' || pg_blocking_pids(pid)::text, locks, left(regexp_replace(query, '\\s+', ' ', 'g'), 80)
              FROM pg_stat_activity JOIN (
                   SELECT pid, left(string_agg(coalesce(relname, locktype) || ':' || mode, ','), 400) AS locks
                     FROM pg_locks LEFT JOIN pg_class c ON c.oid = relation
                    WHERE locktype IN ('advisory', 'transactionid') OR relkind = 'r' GROUP BY pid) l USING (pid)
             WHERE datname = current_database() AND pid <> pg_backend_pid()""";

    final CuttingProxy proxy = new CuttingProxy();
    final Host victim;
    final Host survivor;
    /** The host that takes over in a switchover from the survivor. */
    final Host successor;
    /** The name of both the database and the election group. */
    final String name;

    final CutStores stores;

    private final ProcessGroup processes = ProcessGroup.named("incumbent-cut").open();
    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final Map<String, String> settings = new HashMap<>(SETTINGS);
    private final Connection superuser;

    CutGroup(CutStores stores, CutStores.Route route, int firstPort) throws IOException, SQLException {
        this.stores = stores;
        name = stores.createDatabase();
        superuser = PostgresServer.connect(
                stores.postgres.url(name) + "?currentSchema=incumbent&socketTimeout=" + TIMEOUT.toSeconds());
        int postgres = stores.port(route);
        int redis = stores.redis.port();
        victim = new Host(
                "victim",
                firstPort,
                proxy.toPostgres(stores.address(route)),
                proxy.toRedis(new InetSocketAddress(InetAddress.getLoopbackAddress(), redis)));
        survivor = new Host("survivor", firstPort + 1, postgres, redis);
        successor = new Host("successor", firstPort + 2, postgres, redis);
        set("ELECTION_GROUP", name);
    }

    Path directory() {
        return processes.directory();
    }

    /** Sets {@code INCUMBENT_<key>} for the processes that start from now on. */
    void set(String key, String value) {
        settings.put("INCUMBENT_" + key, value);
    }

    /** Runs SQL as the superuser, and returns the first value of its result, or an empty string. */
    String sql(String sql) {
        try (var statement = superuser.createStatement()) {
            return statement.execute(sql) && statement.getResultSet().next()
                    ? statement.getResultSet().getString(1)
                    : "";
        } catch (SQLException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Waits until the query returns a row, and returns its first value. */
    String awaitRow(String query) throws InterruptedException {
        return retry(() -> assertThat(sql(query)).as(query).isNotEmpty().actual());
    }

    /** Repeats the call until it succeeds. Unlike Awaitility, it ends as soon as the thread is interrupted. */
    static <T> T retry(Callable<T> call) throws InterruptedException {
        long start = System.nanoTime();
        while (true) {
            try {
                return call.call();
            } catch (InterruptedException e) {
                throw e;
            } catch (Exception | AssertionError e) {
                if (System.nanoTime() - start > TIMEOUT.toNanos()) {
                    throw new AssertionError(e.toString(), e);
                }
            }
            Thread.sleep(POLL_INTERVAL);
        }
    }

    /** Describes the backends that hold or await locks, and shows the end of each log. */
    String diagnostics() {
        return String.join("\n", LeadershipStoreFixture.rows(stores.postgres.url(name), LOCK_HOLDERS))
                + hosts().stream()
                        .filter(host -> !host.started.isEmpty())
                        .map(host ->
                                "\n-- " + host.hostname + "\n" + host.process().logTail(6))
                        .collect(joining());
    }

    private List<Host> hosts() {
        return List.of(victim, survivor, successor);
    }

    @Override
    public void close() throws IOException, SQLException {
        hosts().forEach(Host::kill);
        processes.close();
        http.shutdownNow();
        proxy.close();
        superuser.close();
        stores.dropDatabase(name);
    }

    final class Host {

        final String hostname;
        final String databaseUrl;
        private final int httpPort;
        private final int redisPort;
        private final List<InstanceProcess> started = new CopyOnWriteArrayList<>();

        private Host(String hostname, int httpPort, int postgresPort, int redisPort) {
            this.hostname = hostname;
            this.httpPort = httpPort;
            this.redisPort = redisPort;
            this.databaseUrl = "jdbc:postgresql://127.0.0.1:%d/%s?%s"
                    .formatted(postgresPort, name, InstanceCluster.LONG_LOGIN_TIMEOUTS);
        }

        /** Starts {@code incumbent <arguments>}, which is an instance if there are none. */
        InstanceProcess start(String... arguments) throws IOException {
            var environment = withOverrides(
                    settings,
                    Map.of(
                            "INCUMBENT_ELECTION_HOSTNAME", hostname,
                            "INCUMBENT_INSTANCE_NAME", hostname,
                            "INCUMBENT_DATABASE_URL", databaseUrl,
                            "INCUMBENT_REDIS_HOSTS", "redis://127.0.0.1:" + redisPort));
            var log = processes.directory().resolve(hostname + ".log");
            started.add(InstanceProcess.start(
                    processes,
                    new InstanceProcess.Launch(
                            InstanceCluster.PROGRAM,
                            httpPort,
                            httpPort + HOSTS,
                            environment,
                            log,
                            List.of(arguments),
                            List.of())));
            return process();
        }

        InstanceProcess process() {
            return started.getLast();
        }

        /** Returns when the ports are free again. */
        void kill() {
            started.forEach(InstanceProcess::kill);
            started.forEach(InstanceProcess::awaitExit);
        }

        JsonNode get(String path) throws IOException, InterruptedException {
            return send(path, HttpRequest.newBuilder());
        }

        JsonNode post(String path, String body) throws IOException, InterruptedException {
            return send(path, HttpRequest.newBuilder().POST(BodyPublishers.ofString(body)));
        }

        /** Sends a request as an operator, and asserts that it succeeds. */
        private JsonNode send(String path, HttpRequest.Builder request) throws IOException, InterruptedException {
            request.uri(URI.create("http://127.0.0.1:" + httpPort + path))
                    .timeout(TIMEOUT)
                    .header("Content-Type", "application/json")
                    .header(
                            "Authorization",
                            "Bearer " + Files.readString(TOKEN_FILE).strip());
            var response = http.send(request.build(), BodyHandlers.ofString());
            assertThat(response.statusCode())
                    .as("%s on the %s: %s", path, hostname, response.body())
                    .isBetween(200, 202);
            return JSON.readTree(response.body());
        }
    }
}
