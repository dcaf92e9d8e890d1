package io.incumbent.election.redis.client;

import io.vertx.core.Future;
import io.vertx.redis.client.Redis;
import io.vertx.redis.client.Request;
import io.vertx.redis.client.Response;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A client that borrows a connection from {@link #connect} for each request or batch. */
interface PooledClient extends Redis {

    @Override
    default Future<@Nullable Response> send(Request request) {
        return connect().compose(connection -> connection.send(request).eventually(() -> connection.close()));
    }

    @Override
    default Future<List<@Nullable Response>> batch(List<Request> requests) {
        return connect().compose(connection -> connection.batch(requests).eventually(() -> connection.close()));
    }
}
