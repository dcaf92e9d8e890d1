package io.incumbent.process.stores;

import io.incumbent.process.InstanceCluster;
import io.incumbent.process.InstanceProcess;
import io.incumbent.stores.PostgresServer;
import io.incumbent.stores.RedisServer;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.Protocol;

/** A fault to inject into a real Redis or PostgreSQL server, with a token that the instance is expected to log. */
enum InjectedStoreFault {
    REDIS_RESETS_CONNECTIONS("quarkus.redis.protocol-negotiation") {
        @Override
        void inject(Fixture fixture) {
            fixture.redis().stop();
            fixture.resetConnectionsOnRedisPort();
        }
    },
    REDIS_AT_CONNECTION_LIMIT("maxclients") {
        @Override
        void inject(Fixture fixture) {
            var connection = fixture.openRedisConnection();
            connection.configSet("maxclients", "1");
            killOtherClients(connection);
        }
    },
    REDIS_HANGS_THEN_REQUIRES_PASSWORD("quarkus.redis.password") {
        @Override
        void inject(Fixture fixture) {
            fixture.redis().withClient(redis -> {
                redis.configSet("requirepass", "secret");
                redis.auth("secret");
                killOtherClients(redis);
                return redis.sendCommand(Protocol.Command.CLIENT, "PAUSE", "8000");
            });
        }
    },
    NO_SYNCHRONOUS_STANDBY("SyncRep") {
        @Override
        void inject(Fixture fixture) {
            PostgresServer.execute(
                    fixture.postgres().url(),
                    "ALTER SYSTEM SET synchronous_standby_names = 'nobody'",
                    "SELECT pg_reload_conf()");
        }
    },
    ROW_LEVEL_SECURITY_WITHOUT_POLICY("ROW LEVEL SECURITY") {
        @Override
        void inject(Fixture fixture) {
            PostgresServer.execute(
                    fixture.database(), "ALTER TABLE leadership ENABLE ROW LEVEL SECURITY, FORCE ROW LEVEL SECURITY");
        }
    },
    BOTH_STORES_STOPPED("incumbent.database.url") {
        @Override
        void inject(Fixture fixture) {
            fixture.redis().stop();
            fixture.postgres().stop();
        }
    };

    private static final String ROLE = "app";

    private final String cause;

    InjectedStoreFault(String cause) {
        this.cause = cause;
    }

    String cause() {
        return cause;
    }

    abstract void inject(Fixture fixture);

    private static void killOtherClients(Jedis redis) {
        for (var type : List.of("normal", "pubsub")) {
            redis.sendCommand(Protocol.Command.CLIENT, "KILL", "TYPE", type, "SKIPME", "yes");
        }
    }

    /** One instance with its own PostgreSQL and Redis servers. */
    static final class Fixture implements AutoCloseable {

        private final InjectedStoreFault fault;
        private final PostgresServer postgres = PostgresServer.start();
        private final RedisServer redis = RedisServer.start();
        private final String database = postgres.newDatabase();
        private final Jedis connection = new Jedis("127.0.0.1", redis.port(), 5_000);
        private final List<ServerSocket> resettingServers = new ArrayList<>();
        private final InstanceCluster cluster;
        private final InstanceProcess instance;
        private int linesBeforeFault;

        private Fixture(InjectedStoreFault fault) throws IOException {
            this.fault = fault;
            // Connect as the table owner, because row-level security does not apply to a superuser.
            PostgresServer.execute(
                    postgres.url(),
                    "CREATE ROLE " + ROLE + " LOGIN",
                    "ALTER DATABASE " + database.substring(database.lastIndexOf('/') + 1) + " OWNER TO " + ROLE);
            cluster = InstanceCluster.of(InstanceCluster.withOverrides(
                    InstanceCluster.withOverrides(
                            InstanceCluster.STALL_TOLERANT_TIMINGS,
                            InstanceCluster.storeEnvironment(postgres, database, redis)),
                    Map.of("INCUMBENT_DATABASE_USERNAME", ROLE)));
            instance = cluster.start();
        }

        static Fixture open(InjectedStoreFault fault) throws IOException {
            return new Fixture(fault);
        }

        void awaitLeader() {
            cluster.awaitLeader();
        }

        void injectFault() {
            linesBeforeFault = lines().size();
            fault.inject(this);
        }

        List<String> linesSinceFault() {
            return lines().subList(linesBeforeFault, lines().size());
        }

        List<String> lines() {
            return cluster.log(instance).lines().toList();
        }

        InstanceProcess instance() {
            return instance;
        }

        PostgresServer postgres() {
            return postgres;
        }

        RedisServer redis() {
            return redis;
        }

        String database() {
            return database;
        }

        /** Opens a Redis connection. Call this before injecting a fault that blocks new connections. */
        Jedis openRedisConnection() {
            connection.ping();
            return connection;
        }

        void resetConnectionsOnRedisPort() {
            try {
                var server = new ServerSocket(redis.port(), 50, InetAddress.getLoopbackAddress());
                resettingServers.add(server);
                Thread.ofVirtual().start(() -> resetConnections(server));
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        private static void resetConnections(ServerSocket server) {
            while (!server.isClosed()) {
                try (var client = server.accept()) {
                    client.setSoLinger(true, 0);
                } catch (IOException e) {
                    // The client disconnected first, or the test has finished.
                }
            }
        }

        @Override
        public void close() throws IOException {
            cluster.close();
            connection.close();
            for (var server : resettingServers) {
                server.close();
            }
            redis.close();
            postgres.close();
        }
    }
}
