package io.incumbent.election.redis.client;

import io.vertx.mutiny.redis.client.Redis;
import io.vertx.mutiny.redis.client.RedisAPI;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** The client through which the election uses Redis. */
@FunctionalInterface
public interface RedisClient {

    /** Returns the client for subscriptions, each of which needs its own connection. */
    Redis connections();

    /** Returns whether a TLS connection verifies the server's certificate and host name. */
    default boolean verifiesServer() {
        return false;
    }

    /** Returns the addresses if they are known. {@code quarkus.redis.hosts} can override the configured ones. */
    default Optional<List<String>> addresses() {
        return Optional.empty();
    }

    /** Runs blocking work on a new connection. A client that cannot create one uses its pool. */
    default void withNewConnection(Consumer<RedisAPI> work) {
        work.accept(commands());
    }

    default RedisAPI commands() {
        return RedisAPI.api(connections());
    }
}
