package io.incumbent.election.redis.client;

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
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * A client for the primary that the Sentinels report. It looks up the primary again after the topology cache has
 * expired, and closes the connections to a former primary, which makes the pub/sub subscriber reconnect to the new one.
 *
 * <p>This class is hand-written because the Vert.x client blocks all requests while one Sentinel does not respond, and
 * cannot send different credentials to the Sentinels and to Redis.
 */
final class SentinelClient implements PooledClient {

    static final String LOOKUP_FAILED = "Cannot connect to any of the provided endpoints";

    /** An address may be a load balancer for several Sentinels, so a lookup with fewer addresses reuses them. */
    private static final int MIN_ATTEMPTS = 3;

    private final Vertx vertx;
    private final RedisOptions options;
    private final List<SentinelAddress> addresses;
    private final List<Redis> sentinels;
    private final List<HostRefresh> hosts;
    private final Function<String, Redis> primaryFactory;

    /** The index of the Sentinel that responded last, which is queried first. */
    private volatile int preferred;

    private @Nullable Future<Redis> cachedLookup;
    private @Nullable Primary primary;
    private boolean closed;

    private record Primary(String address, Redis client) {}

    private record Report(int sentinel, String primaryAddress) {}

    /** Each factory creates a client for the single server with the given address. */
    SentinelClient(
            Vertx vertx,
            RedisOptions options,
            Function<SentinelAddress, Redis> sentinelFactory,
            Function<String, Redis> primaryFactory) {
        this.vertx = vertx;
        this.options = options;
        this.primaryFactory = primaryFactory;
        this.addresses =
                options.getEndpoints().stream().map(SentinelAddress::new).toList();
        this.sentinels = addresses.stream().map(sentinelFactory).toList();
        this.hosts = HostRefresh.forEndpoints(options.getEndpoints());
    }

    @Override
    public Future<RedisConnection> connect() {
        return currentPrimary().compose(Redis::connect);
    }

    @Override
    public synchronized void close() {
        closed = true;
        sentinels.forEach(Redis::close);
        if (primary != null) {
            primary.client().close();
        }
    }

    /** Runs at most one lookup at a time, so that a late reply cannot replace the result of a newer lookup. */
    private synchronized Future<Redis> currentPrimary() {
        if (cachedLookup == null) {
            cachedLookup = findPrimary().map(this::switchTo);
            cachedLookup.onComplete(
                    _ -> vertx.setTimer(Math.max(1, options.getTopologyCacheTTL()), _ -> expireLookup()));
        }
        return cachedLookup;
    }

    private synchronized void expireLookup() {
        cachedLookup = null;
    }

    private Future<String> findPrimary() {
        // Keep the unused Sentinels in the DNS cache, because they may be needed during a DNS outage.
        hosts.forEach(host -> host.refresh(vertx.getOrCreateContext()));
        int first = preferred;
        var order = IntStream.range(0, Math.max(MIN_ATTEMPTS, sentinels.size()))
                .mapToObj(offset -> (first + offset) % sentinels.size())
                .toList();
        return HedgedRequest.send(vertx, order, this::query)
                .onSuccess(report -> prefer(report.sentinel()))
                .map(Report::primaryAddress)
                .recover(error ->
                        Future.failedFuture(new IOException(LOOKUP_FAILED + ": " + error.getMessage(), error)));
    }

    /**
     * Makes the next lookup start with the given Sentinel, unless its credentials or database differ from those of the
     * first configured address. Such a Sentinel remains a fallback, so that all instances use the same settings.
     */
    private void prefer(int index) {
        preferred = addresses.get(index).hasSameSettingsAs(addresses.getFirst()) ? index : 0;
    }

    private Future<Report> query(int index) {
        var request =
                Request.cmd(Command.SENTINEL).arg("GET-MASTER-ADDR-BY-NAME").arg(options.getMasterName());
        return sentinels
                .get(index)
                .send(request)
                .timeout(2L * options.getNetClientOptions().getConnectTimeout(), MILLISECONDS)
                .compose(reply -> toReport(index, reply));
    }

    private Future<Report> toReport(int index, @Nullable Response reply) {
        if (reply == null) {
            return Future.failedFuture(
                    "Sentinel does not monitor '" + options.getMasterName() + "'; check quarkus.redis.master-name");
        }
        var host = reply.get(0).toString();
        int port = Integer.parseInt(reply.get(1).toString());
        var address = addresses.get(index).primary(host, port);
        return Future.succeededFuture(new Report(index, address));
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
        if (closed) {
            next.client().close(); // close() was called during the lookup.
        }
        return next.client();
    }
}
