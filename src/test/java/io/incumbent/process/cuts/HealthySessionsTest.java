package io.incumbent.process.cuts;

import static io.incumbent.stores.AdministratorSetup.APPLICATION;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.junit.jupiter.api.Assertions.assertAll;

import io.incumbent.Extended;
import io.incumbent.platform.database.waits.GroupMarker;
import io.incumbent.process.InstanceCluster;
import io.incumbent.process.cuts.CutStores.Route;
import io.incumbent.stores.AdministratorSetup;
import io.incumbent.stores.NeedsProcesses;
import io.incumbent.stores.PgBouncer;
import io.incumbent.stores.PostgresServer;
import io.incumbent.stores.RedisServer;
import io.incumbent.stores.SilentClient;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Runs other people's sessions beside two groups, whose instances have the optional grant. The group {@code near} has
 * short limits, and {@code far} has long ones. PostgreSQL shows no progress within a message, so a slow client is
 * modeled by one that pauses. All pause together, until {@code near} has terminated the sessions that it must.
 */
@Tag("programs")
@NeedsProcesses
@Extended
class HealthySessionsTest {

    private static final String SHOP = "shop";

    /** The result exceeds all socket buffers, so the backend waits in the middle of its response. */
    private static final String SLOW_READ = "SELECT repeat('x', 100000) FROM generate_series(1, 300)";

    private static final String SLOW_WRITE = "COPY signal_requests FROM STDIN";
    private static final String WRITE = "UPDATE deliveries SET attempt = attempt";
    private static final String SERIALIZABLE = "BEGIN ISOLATION LEVEL SERIALIZABLE";

    private static final String SET_UP = """
            GRANT pg_monitor, pg_signal_backend TO incumbent;
            ALTER ROLE incumbent IN DATABASE incumbent RESET statement_timeout;
            CREATE ROLE shop LOGIN;
            GRANT CONNECT ON DATABASE incumbent TO shop;
            SET search_path = incumbent;
            ALTER ROLE shop SET search_path = incumbent;
            CREATE TABLE orders (signal uuid REFERENCES signals, group_name text REFERENCES leadership);
            INSERT INTO signals (id, group_name, source, key, body_digest, body, received_by)
            VALUES (gen_random_uuid(), 'archive', 'shop', 'key', '', '', 'test');
            GRANT USAGE ON SCHEMA incumbent TO shop;
            GRANT ALL ON ALL TABLES IN SCHEMA incumbent TO shop;
            GRANT EXECUTE ON FUNCTION incumbent_fence TO shop;
            ALTER FUNCTION incumbent_fence SET lock_timeout = '10min'
            """;

    /** The client pauses within its last statement if that is a slow one, and otherwise before it ends its request. */
    private record Session(String role, List<String> statements) {
        Session(String role, String... statements) {
            this(role, List.of(statements));
        }

        @Override
        public String toString() {
            return role + ": " + String.join("; ", statements);
        }
    }

    private final List<SilentClient> clients = new ArrayList<>();

    private static List<Session> healthySessions() {
        var sessions = new ArrayList<Session>();
        for (var role : List.of(APPLICATION, SHOP)) {
            for (var level : List.of("READ COMMITTED", "REPEATABLE READ", "SERIALIZABLE")) {
                var begin = "BEGIN ISOLATION LEVEL " + level;
                sessions.add(new Session(role, begin, "SELECT FROM signals, leadership", SLOW_READ));
                sessions.add(new Session(role, begin, WRITE));
            }
            sessions.add(new Session(role, "BEGIN", "DELETE FROM signals WHERE key = 'none'", SLOW_READ));
            sessions.add(new Session(role, "BEGIN", SLOW_WRITE));
        }
        sessions.addAll(List.of(
                // The predicate lock outlives its transaction, because other serializable transactions are open.
                new Session(SHOP, SERIALIZABLE, "INSERT INTO orders SELECT FROM leadership", "COMMIT", SLOW_READ),
                new Session(SHOP, "BEGIN", "INSERT INTO orders (signal) SELECT id FROM signals", SLOW_READ),
                new Session(SHOP, "BEGIN", "INSERT INTO orders (group_name) VALUES ('near')", SLOW_READ),
                new Session(SHOP, "BEGIN", "SELECT incumbent_fence(group_name, term) FROM leadership", SLOW_READ),
                new Session(SHOP, "BEGIN", "UPDATE leadership SET ttl = ttl WHERE group_name = 'far'"),
                new Session(APPLICATION, "BEGIN", marker("far"), WRITE),
                new Session(APPLICATION, "BEGIN", marker("far"), SLOW_WRITE)));
        return sessions;
    }

    private static List<Session> sessionsToTerminate() {
        return List.of(
                new Session(APPLICATION, "BEGIN", marker("near"), WRITE),
                new Session(SHOP, "BEGIN", "UPDATE leadership SET ttl = ttl WHERE group_name = 'near'"));
    }

    /** Makes a transaction look like an unfenced write of one of the group's instances. */
    private static String marker(String group) {
        return "SELECT pg_advisory_xact_lock_shared(%d, hashtext('%s'))".formatted(GroupMarker.KEY, group);
    }

    @AfterEach
    void disconnect() throws IOException {
        for (var client : clients) {
            client.close();
        }
    }

    @ParameterizedTest
    @EnumSource
    void terminatesOnlyWhatIsOwnOrInTheWay(Route route) throws Exception {
        try (var postgres = PostgresServer.start();
                var bouncer = PgBouncer.start(postgres, Map.of("default_pool_size", "40"));
                var redis = RedisServer.start()) {
            var setup = AdministratorSetup.twoRoles(postgres);
            PostgresServer.execute(setup.url(), SET_UP);
            var url = route == Route.DIRECT ? setup.url() : bouncer.url(setup.url());
            var environment = InstanceCluster.withOverrides(
                    InstanceCluster.storeEnvironment(postgres, url, redis),
                    Map.of("INCUMBENT_DATABASE_USERNAME", APPLICATION, "INCUMBENT_ELECTION_GROUP", "near"));
            try (var cluster = InstanceCluster.of(environment)) {
                var near = cluster.start(InstanceCluster.STALL_TOLERANT_TIMINGS);
                var far = cluster.start(InstanceCluster.withOverrides(
                        InstanceCluster.STABLE_TIMINGS, Map.of("INCUMBENT_ELECTION_GROUP", "far")));
                cluster.awaitLeadership(far);
                cluster.awaitLeadership(near);
                int port = route == Route.DIRECT ? postgres.port() : bouncer.port();

                var healthy = new LinkedHashMap<Session, SilentClient>();
                for (var session : healthySessions()) {
                    healthy.put(session, begin(port, session));
                }
                // One after the other, so that the healthy sessions outlast the limit twice.
                for (var session : sessionsToTerminate()) {
                    begin(port, session).awaitTermination(InstanceCluster.START_TIMEOUT);
                }

                assertAll(healthy.entrySet().stream()
                        .map(entry -> () -> assertThatCode(entry.getValue()::finish)
                                .as("%s", entry.getKey())
                                .doesNotThrowAnyException()));
            }
        }
    }

    private SilentClient begin(int port, Session session) throws IOException {
        var client = new SilentClient(port, "incumbent", session.role());
        clients.add(client);
        for (var sql : session.statements()) {
            if (sql.equals(SLOW_READ) || sql.equals(SLOW_WRITE)) {
                client.send(sql);
            } else {
                client.execute(sql);
            }
        }
        return client;
    }
}
