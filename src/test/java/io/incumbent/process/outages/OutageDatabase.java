package io.incumbent.process.outages;

import static java.util.Objects.requireNonNull;
import static org.awaitility.Awaitility.await;

import io.incumbent.election.postgres.LeadershipStoreFixture;
import io.incumbent.process.InstanceCluster;
import io.incumbent.stores.Ports;
import io.incumbent.stores.PostgresServer;
import io.incumbent.stores.RedisServer;
import io.incumbent.stores.TcpProxy;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** A PostgreSQL service that suffers outages. Like a managed service, it keeps its addresses across a failover. */
final class OutageDatabase implements AutoCloseable {

    enum Outage {
        /** The server shuts down, and connections are refused. */
        RESTART,
        /** The server's processes are frozen. Pending statements take effect afterward. */
        FREEZE,
        /** The network drops all traffic. The affected connections never recover. */
        BLACKHOLE,
        READ_ONLY,
        /**
         * The server crashes, and clients reach a streaming replica, which is promoted at the end. No other outage may
         * follow.
         */
        PROMOTION
    }

    private final PostgresServer postgres = PostgresServer.startDurable();
    private final String database = InstanceCluster.migratedDatabase(postgres);
    private final Map<Integer, TcpProxy> endpoints = new HashMap<>();
    private int serverPort = postgres.port();

    /** Opens an endpoint that can be partitioned separately, and returns its port. */
    int newEndpoint() {
        int port = Ports.free();
        endpoints.put(port, listen(port));
        return port;
    }

    Map<String, String> environment(int endpoint, RedisServer redis) {
        return InstanceCluster.storeEnvironment(postgres, url(endpoint), redis);
    }

    void partition(int endpoint) {
        requireNonNull(endpoints.get(endpoint)).setBlackhole(true);
    }

    /** Begins an outage, and returns the action that ends it. */
    Runnable begin(Outage outage) {
        return switch (outage) {
            case RESTART -> {
                postgres.stop();
                closeEndpoints();
                yield () -> {
                    reopenEndpoints();
                    postgres.startAgain();
                };
            }
            case FREEZE -> {
                postgres.pause();
                yield postgres::resume;
            }
            case BLACKHOLE -> {
                endpoints.keySet().forEach(this::partition);
                yield () -> endpoints.values().forEach(proxy -> proxy.setBlackhole(false));
            }
            case READ_ONLY -> {
                setReadOnly(true);
                yield () -> setReadOnly(false);
            }
            case PROMOTION -> {
                var replica = postgres.standby();
                await("the replica is streaming")
                        .atMost(InstanceCluster.START_TIMEOUT)
                        .until(() ->
                                rows("SELECT state FROM pg_stat_replication").contains("streaming"));
                postgres.crash();
                closeEndpoints();
                serverPort = replica.port();
                reopenEndpoints();
                yield replica::promote;
            }
        };
    }

    /** Queries the current primary directly. */
    List<String> rows(String query) {
        return LeadershipStoreFixture.rows(url(serverPort), query);
    }

    private void setReadOnly(boolean readOnly) {
        PostgresServer.execute(
                database, "ALTER SYSTEM SET default_transaction_read_only = " + readOnly, "SELECT pg_reload_conf()");
    }

    private String url(int port) {
        return database.replace(":" + postgres.port() + "/", ":" + port + "/");
    }

    private TcpProxy listen(int port) {
        return new TcpProxy(new InetSocketAddress(InetAddress.getLoopbackAddress(), port), serverPort);
    }

    private void closeEndpoints() {
        endpoints.values().forEach(TcpProxy::close);
    }

    private void reopenEndpoints() {
        endpoints.replaceAll((port, _) -> listen(port));
    }

    @Override
    public void close() {
        closeEndpoints();
        postgres.close();
    }
}
