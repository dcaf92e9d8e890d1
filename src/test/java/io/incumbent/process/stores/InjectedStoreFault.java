package io.incumbent.process.stores;

import io.incumbent.process.OperatedGroup;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.List;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.Protocol;

/** A fault to inject into a real Redis or PostgreSQL server, with a token that the instance is expected to log. */
enum InjectedStoreFault {
    REDIS_RESETS_CONNECTIONS("quarkus.redis.protocol-negotiation"),
    REDIS_AT_CONNECTION_LIMIT("maxclients"),
    REDIS_HANGS_THEN_REQUIRES_PASSWORD("quarkus.redis.password"),
    NO_SYNCHRONOUS_STANDBY("SyncRep"),
    ROW_LEVEL_SECURITY_WITHOUT_POLICY("ROW LEVEL SECURITY"),
    BOTH_STORES_STOPPED("incumbent.database.url");

    private final String cause;

    InjectedStoreFault(String cause) {
        this.cause = cause;
    }

    String cause() {
        return cause;
    }

    /** Injects the fault, and adds the sockets that sustain it to {@code resources}. */
    void inject(OperatedGroup group, List<AutoCloseable> resources) throws IOException {
        switch (this) {
            case REDIS_RESETS_CONNECTIONS -> {
                group.redis.stop();
                var server = new ServerSocket(group.redis.port(), 50, InetAddress.getLoopbackAddress());
                resources.add(server);
                Thread.ofVirtual().start(() -> resetConnections(server));
            }
            case REDIS_AT_CONNECTION_LIMIT -> {
                var connection = new Jedis("127.0.0.1", group.redis.port(), 5_000);
                resources.add(connection);
                connection.configSet("maxclients", "1");
                killOtherClients(connection);
            }
            case REDIS_HANGS_THEN_REQUIRES_PASSWORD ->
                group.redis.withClient(redis -> {
                    redis.configSet("requirepass", "secret");
                    redis.auth("secret");
                    killOtherClients(redis);
                    return redis.sendCommand(Protocol.Command.CLIENT, "PAUSE", "8000");
                });
            case NO_SYNCHRONOUS_STANDBY ->
                group.execute("ALTER SYSTEM SET synchronous_standby_names = 'nobody'", "SELECT pg_reload_conf()");
            case ROW_LEVEL_SECURITY_WITHOUT_POLICY ->
                group.execute("ALTER TABLE leadership ENABLE ROW LEVEL SECURITY, FORCE ROW LEVEL SECURITY");
            case BOTH_STORES_STOPPED -> {
                group.redis.stop();
                group.postgres.stop();
            }
        }
    }

    private static void killOtherClients(Jedis redis) {
        for (var type : List.of("normal", "pubsub")) {
            redis.sendCommand(Protocol.Command.CLIENT, "KILL", "TYPE", type, "SKIPME", "yes");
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
}
