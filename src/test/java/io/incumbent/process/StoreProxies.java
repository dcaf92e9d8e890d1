package io.incumbent.process;

import io.incumbent.stores.PostgresServer;
import io.incumbent.stores.RedisServer;
import io.incumbent.stores.TcpProxy;
import java.util.Map;

/** One host's network path to both stores, so that a fault can affect that host alone. */
public final class StoreProxies implements AutoCloseable {

    public final TcpProxy postgres;
    public final TcpProxy redis;

    /** The settings that route an instance through the proxies. */
    public final Map<String, String> environment;

    public StoreProxies(PostgresServer postgresServer, String database, RedisServer redisServer) {
        postgres = new TcpProxy(postgresServer.port());
        redis = new TcpProxy(redisServer.port());
        environment = Map.of(
                "INCUMBENT_DATABASE_URL",
                        database.replace(":" + postgresServer.port() + "/", ":" + postgres.port() + "/"),
                "INCUMBENT_DATABASE_USERNAME", postgresServer.user(),
                "INCUMBENT_REDIS_HOSTS", "redis://127.0.0.1:" + redis.port());
    }

    /** A partition drops traffic silently instead of refusing connections. */
    public void setPartitioned(boolean partitioned) {
        postgres.setBlackhole(partitioned);
        redis.setBlackhole(partitioned);
    }

    @Override
    public void close() {
        postgres.close();
        redis.close();
    }
}
