package io.incumbent.election.redis.client;

import io.incumbent.election.redis.client.PrimaryLookup.Primary;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.redis.client.Redis;
import io.vertx.redis.client.RedisConnection;
import io.vertx.redis.client.RedisOptions;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A client for the primary that the Sentinels report. It repeats the {@link PrimaryLookup} after the topology cache has
 * expired, and closes the connections to a former primary, which makes the pub/sub subscriber reconnect to the new one.
 *
 * <p>This class is hand-written because the Vert.x client blocks all requests while one Sentinel does not respond, and
 * cannot send different credentials to the Sentinels and to Redis.
 */
final class SentinelClient implements PooledClient {

    /** How long new requests join a lookup in progress. It may be waiting for a server that has since been replaced. */
    private static final long JOIN_LOOKUP_MILLIS = 1_000;

    /** How long the failure of a lookup is cached. */
    private static final long RETRY_MILLIS = 200;

    private final Vertx vertx;
    private final RedisOptions options;
    private final List<Sentinel> sentinels;
    private final Function<String, Redis> primaryFactory;

    /** The index of the Sentinel whose report was accepted last, which is tried first. */
    private int preferred;

    private long startedLookups;
    private long appliedLookup;
    private @Nullable Future<Redis> cachedLookup;
    private Optional<Primary> primary = Optional.empty();
    private boolean closed;

    /** Each factory creates a client for the single server with the given address. */
    SentinelClient(
            Vertx vertx,
            RedisOptions options,
            Function<SentinelAddress, Redis> sentinelFactory,
            Function<String, Redis> primaryFactory) {
        this.vertx = vertx;
        this.options = options;
        this.primaryFactory = primaryFactory;
        this.sentinels = options.getEndpoints().stream()
                .map(address -> new Sentinel(vertx, options, address, sentinelFactory))
                .toList();
    }

    @Override
    public Future<RedisConnection> connect() {
        return currentPrimary().compose(Redis::connect);
    }

    @Override
    public synchronized void close() {
        closed = true;
        sentinels.forEach(Sentinel::close);
        primary.ifPresent(current -> current.client().close());
    }

    private synchronized Future<Redis> currentPrimary() {
        if (cachedLookup == null) {
            long number = ++startedLookups;
            cachedLookup = newLookup().run().map(result -> apply(number, result));
            long timer = vertx.setTimer(JOIN_LOOKUP_MILLIS, _ -> expire(number));
            cachedLookup.onComplete(result -> {
                vertx.cancelTimer(timer);
                long ttl = Math.max(1, options.getTopologyCacheTTL());
                vertx.setTimer(result.succeeded() ? ttl : Math.min(ttl, RETRY_MILLIS), _ -> expire(number));
            });
        }
        return cachedLookup;
    }

    private synchronized void expire(long number) {
        if (number == startedLookups) {
            cachedLookup = null;
        }
    }

    private PrimaryLookup newLookup() {
        var order = new ArrayList<>(sentinels);
        Collections.rotate(order, -preferred);
        return new PrimaryLookup(vertx, options, order, primary, primaryFactory);
    }

    /** Lookups can overlap, so a late result is discarded if that of a newer lookup is already in use. */
    private synchronized Redis apply(long number, PrimaryLookup.Result result) {
        boolean late = number < appliedLookup;
        if (!late) {
            appliedLookup = number;
            prefer(result.sentinel());
        }
        if (primary.isPresent() && (late || primary.get().url().equals(result.url()))) {
            result.newClient().ifPresent(Redis::close);
            return primary.get().client();
        }
        var client = result.newClient().orElseGet(() -> primaryFactory.apply(result.url()));
        primary.ifPresent(previous -> previous.client().close());
        primary = Optional.of(new Primary(result.url(), client));
        if (closed) {
            client.close(); // close() was called during the lookup.
        }
        return client;
    }

    /**
     * Makes the next lookup start with the given Sentinel, unless its credentials or database differ from those of the
     * first configured address. Such a Sentinel remains a fallback, so that all instances use the same settings.
     */
    private void prefer(Sentinel sentinel) {
        preferred =
                sentinel.address().hasSameSettingsAs(sentinels.getFirst().address()) ? sentinels.indexOf(sentinel) : 0;
    }
}
