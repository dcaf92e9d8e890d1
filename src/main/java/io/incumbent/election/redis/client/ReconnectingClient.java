package io.incumbent.election.redis.client;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.http.ConnectionPoolTooBusyException;
import io.vertx.redis.client.Redis;
import io.vertx.redis.client.RedisConnection;
import io.vertx.redis.client.RedisOptions;
import java.util.List;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;

/**
 * A client for a single server that replaces its underlying Vert.x client when necessary.
 *
 * <p>This class is hand-written because the Vert.x client has two limitations. When Redis has reached its connection
 * limit, connection attempts hang and leak pool slots until the pool is exhausted. The client's password also cannot be
 * changed.
 *
 * <p>This class adds a timeout to connection attempts, and creates a new client after a timeout or a password change.
 * It switches to the new client only after that client has connected, because the existing connections may still work
 * while Redis rejects new ones.
 */
final class ReconnectingClient implements PooledClient {

    private final Vertx vertx;
    private final RedisOptions options;
    private final Supplier<RedisCredentials> credentials;
    private final long timeoutMillis;
    private final List<HostRefresh> hosts;
    private volatile Client current;
    private volatile boolean closed;

    private record Client(Redis redis, RedisCredentials credentials) {}

    ReconnectingClient(Vertx vertx, RedisOptions options, Supplier<RedisCredentials> credentials) {
        this.vertx = vertx;
        this.options = options;
        this.credentials = credentials;
        // Double the connect timeout to allow for the handshake that follows the TCP connection.
        this.timeoutMillis = 2L * options.getNetClientOptions().getConnectTimeout();
        this.hosts = HostRefresh.forEndpoints(options.getEndpoints());
        this.current = createClient();
    }

    /** Refreshes the cached DNS addresses of the endpoints that have a hostname, and then connects. */
    @Override
    public Future<RedisConnection> connect() {
        if (hosts.isEmpty()) {
            return connectWithCurrentCredentials();
        }
        var context = vertx.getOrCreateContext();
        return Future.all(hosts.stream().map(host -> host.refresh(context)).toList())
                .compose(_ -> connectWithCurrentCredentials());
    }

    private Future<RedisConnection> connectWithCurrentCredentials() {
        if (closed) {
            return Future.failedFuture("the Redis client is closed"); // The Vert.x client would open a connection.
        }
        var client = current;
        if (!client.credentials().equals(credentials.get())) {
            // If a client with the new credentials cannot connect, fall back to the existing client.
            return connectWithNewClient().recover(_ -> connect(client));
        }
        return connect(client)
                .recover(error -> isPoolStuck(error) ? connectWithNewClient() : Future.failedFuture(error));
    }

    /** Unlike the Vert.x client, this one can be closed more than once. */
    @Override
    public synchronized void close() {
        if (!closed) {
            closed = true;
            current.redis().close();
        }
    }

    /** Returns whether the pool is exhausted, or whether this attempt has just leaked one of its slots. */
    private static boolean isPoolStuck(Throwable error) {
        return error instanceof TimeoutException || error instanceof ConnectionPoolTooBusyException;
    }

    private Client createClient() {
        var latest = credentials.get();
        return new Client(Redis.createClient(vertx, latest.applyTo(options)), latest);
    }

    private Future<RedisConnection> connect(Client client) {
        var attempt = client.redis().connect();
        var timedAttempt = attempt.timeout(timeoutMillis, MILLISECONDS);
        attempt.onSuccess(connection -> {
            if (timedAttempt.failed()) {
                connection.close(); // The connection arrived after the timeout, so no caller will close it.
            }
        });
        return timedAttempt;
    }

    private Future<RedisConnection> connectWithNewClient() {
        var next = createClient();
        return connect(next)
                .onSuccess(_ -> switchTo(next))
                .onFailure(_ -> next.redis().close());
    }

    /** Switches to the new client, and closes the previous one after its requests have had time to finish. */
    private synchronized void switchTo(Client next) {
        if (closed) {
            next.redis().close();
            return;
        }
        var previous = current;
        current = next;
        vertx.setTimer(timeoutMillis, _ -> previous.redis().close());
    }
}
