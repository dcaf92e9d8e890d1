package io.incumbent.election.redis;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.redis.client.Command;
import io.vertx.redis.client.Redis;
import io.vertx.redis.client.RedisConnection;
import io.vertx.redis.client.RedisOptions;
import io.vertx.redis.client.Request;
import io.vertx.redis.client.Response;
import java.io.IOException;
import java.util.List;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A client for Sentinels that have their own credentials. It is hand-written because the Vert.x client sends the same
 * credentials to the Sentinels and to Redis. Like that client, it looks up the primary again after the topology cache
 * has expired.
 */
final class SentinelClient implements PooledClient {

    /** The text that the Vert.x client also uses when no Sentinel has named the primary. */
    static final String LOOKUP_FAILED = "Cannot connect to any of the provided endpoints";

    /** Splits a URL into its parts. The credentials and the path apply only to Redis. */
    private static final Pattern ADDRESS =
            Pattern.compile("(?<scheme>\\w+://)(?<credentials>(?:[^/?#]*@)?)(?<server>[^/?#]*)(?<suffix>.*)");

    private final Vertx vertx;
    private final RedisOptions options;
    private final List<Redis> sentinels;
    private final Function<String, Redis> primaryFactory;

    /** The index of the Sentinel that responded last, which is queried first. */
    private volatile int preferred;

    private @Nullable Future<Redis> lookup;
    private @Nullable Primary primary;

    private record Primary(String address, Redis client) {}

    /** Creates the client. Each factory creates a client for the single server with the given address. */
    SentinelClient(
            Vertx vertx,
            RedisOptions options,
            Function<String, Redis> sentinelFactory,
            Function<String, Redis> primaryFactory) {
        this.vertx = vertx;
        this.options = options;
        this.primaryFactory = primaryFactory;
        this.sentinels = options.getEndpoints().stream()
                .map(address -> ADDRESS.matcher(address).replaceFirst("${scheme}${server}"))
                .map(sentinelFactory)
                .toList();
    }

    @Override
    public Future<RedisConnection> connect() {
        return currentPrimary().compose(Redis::connect);
    }

    @Override
    public synchronized void close() {
        sentinels.forEach(Redis::close);
        if (primary != null) {
            primary.client().close();
        }
    }

    /** Runs at most one lookup at a time, so that a late reply cannot replace the result of a newer lookup. */
    private synchronized Future<Redis> currentPrimary() {
        var current = lookup;
        if (current == null) {
            current = findPrimary(preferred, sentinels.size() - 1).map(this::switchTo);
            lookup = current;
            current.onComplete(_ -> vertx.setTimer(Math.max(1, options.getTopologyCacheTTL()), _ -> expireLookup()));
        }
        return current;
    }

    private synchronized void expireLookup() {
        lookup = null;
    }

    private Future<String> findPrimary(int index, int retriesLeft) {
        var request =
                Request.cmd(Command.SENTINEL).arg("GET-MASTER-ADDR-BY-NAME").arg(options.getMasterName());
        return sentinels
                .get(index)
                .send(request)
                .timeout(2L * options.getNetClientOptions().getConnectTimeout(), MILLISECONDS)
                .compose(reply -> primaryAddress(index, reply))
                .onSuccess(_ -> preferred = index)
                .recover(error -> retriesLeft > 0
                        ? findPrimary((index + 1) % sentinels.size(), retriesLeft - 1)
                        : Future.failedFuture(new IOException(LOOKUP_FAILED + ": " + error.getMessage(), error)));
    }

    private Future<String> primaryAddress(int index, @Nullable Response reply) {
        if (reply == null) {
            return Future.failedFuture(
                    "Sentinel does not monitor '" + options.getMasterName() + "'; check quarkus.redis.master-name");
        }
        var host = reply.get(0).toString();
        var server = (host.contains(":") ? "[" + host + "]" : host) + ":" + reply.get(1);
        return Future.succeededFuture(ADDRESS.matcher(options.getEndpoints().get(index))
                .replaceFirst("${scheme}${credentials}" + server + "${suffix}"));
    }

    private synchronized Redis switchTo(String address) {
        var previous = primary;
        if (previous != null && previous.address().equals(address)) {
            return previous.client();
        }
        var next = new Primary(address, primaryFactory.apply(address));
        primary = next;
        if (previous != null) {
            previous.client().close();
        }
        return next.client();
    }
}
