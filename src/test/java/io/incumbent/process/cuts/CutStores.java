package io.incumbent.process.cuts;

import io.incumbent.process.HttpReceiver;
import io.incumbent.stores.AdministratorSetup;
import io.incumbent.stores.PgBouncer;
import io.incumbent.stores.PostgresServer;
import io.incumbent.stores.RedisServer;
import io.incumbent.stores.wire.CuttingProxy;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.URI;
import java.net.UnixDomainSocketAddress;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/** The servers that all cases of {@link CutExchangesTest} share, with the roles and grants of deploy/postgresql. */
final class CutStores implements AutoCloseable {

    enum Route {
        DIRECT,
        PGBOUNCER
    }

    /** The victim connects through a Unix socket, because loopback TCP would buffer an entire large response. */
    private static final String SOCKET_DIRECTORY = System.getProperty("java.io.tmpdir");

    final PostgresServer postgres = PostgresServer.start(
            Map.of("unix_socket_directories", SOCKET_DIRECTORY, "max_connections", "500", "autovacuum", "off"));
    private final PgBouncer bouncer = PgBouncer.start(
            SOCKET_DIRECTORY,
            postgres.port(),
            Map.of(
                    "max_client_conn", "500",
                    "server_idle_timeout", "10",
                    "tcp_socket_buffer", Integer.toString(CuttingProxy.SOCKET_BUFFER_BYTES)));
    final RedisServer redis = RedisServer.start();
    final HttpReceiver receiver = HttpReceiver.start();
    private final ExecutorService cleanup = Executors.newSingleThreadExecutor();

    CutStores() {
        // A copy of a database does not inherit the roles' settings. Their fallback timeouts of 30 s are left out on
        // purpose, because they would end some blockers before the test gives up, but long after the TTL.
        PostgresServer.execute(
                AdministratorSetup.twoRoles(postgres).url(),
                "ALTER ROLE incumbent SET search_path = incumbent",
                "ALTER ROLE incumbent_owner SET search_path = incumbent",
                "CREATE SCHEMA application AUTHORIZATION incumbent CREATE TABLE orders (body text)");
    }

    int port(Route route) {
        var url = route == Route.DIRECT ? postgres.url() : bouncer.url(postgres.url());
        return URI.create(url.substring("jdbc:".length())).getPort();
    }

    /** Returns the address to which the proxy forwards. */
    SocketAddress address(Route route) {
        return route == Route.DIRECT
                ? UnixDomainSocketAddress.of(SOCKET_DIRECTORY + "/.s.PGSQL." + postgres.port())
                : new InetSocketAddress(InetAddress.getLoopbackAddress(), port(route));
    }

    /** Creates a migrated database, and returns its name. */
    String createDatabase() {
        var name = "cut" + UUID.randomUUID().toString().replace("-", "");
        PostgresServer.execute(postgres.url(), "CREATE DATABASE " + name + " TEMPLATE incumbent STRATEGY FILE_COPY");
        return name;
    }

    /** Runs in the background, because DROP DATABASE waits for any backend that another case holds in ClientWrite. */
    void dropDatabase(String name) {
        cleanup.execute(() -> PostgresServer.execute(postgres.url(), "DROP DATABASE " + name + " WITH (FORCE)"));
    }

    @Override
    public void close() {
        bouncer.close();
        cleanup.close();
        receiver.close();
        redis.close();
        postgres.close();
    }
}
