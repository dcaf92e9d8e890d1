package io.incumbent.election.redis.client;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

import io.netty.util.NetUtil;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.net.SocketAddress;
import io.vertx.redis.client.impl.RedisURI;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;

/**
 * Refreshes the JVM's cached address of one Redis host before each request.
 *
 * <p>If DNS stops responding, the JVM keeps using a cached address for a limited time after its last lookup. Redis
 * connections can stay open much longer, so without this refresh the address could expire before a reconnect needs it.
 * During a lookup, the JVM gives the stale address to all other threads, so a reconnect rarely waits for DNS.
 */
final class HostRefresh {

    /** A slower lookup continues in the background, and the Redis call proceeds with the stale address. */
    private static final long LOOKUP_WAIT_MILLIS = 100;

    /** Uses platform threads, because a DNS lookup would pin the carrier of a virtual thread. */
    private final Executor threads = Executors.newCachedThreadPool(
            Thread.ofPlatform().name("redis-dns").daemon().factory());

    private final String host;
    private CompletableFuture<Void> lookup = CompletableFuture.completedFuture(null);
    private Future<Void> ready = Future.succeededFuture();

    private HostRefresh(String host) {
        this.host = host;
    }

    /** Creates a refresher for each endpoint that has a hostname. IP addresses and Unix sockets are skipped. */
    static List<HostRefresh> forEndpoints(List<String> endpoints) {
        return endpoints.stream()
                .map(endpoint -> new RedisURI(endpoint).socketAddress())
                .filter(SocketAddress::isInetSocket)
                .map(SocketAddress::host)
                .filter(host -> !NetUtil.isValidIpV4Address(host) && !NetUtil.isValidIpV6Address(host))
                .map(HostRefresh::new)
                .toList();
    }

    /**
     * Starts a DNS lookup unless one is in progress. The future succeeds when the lookup finishes or after
     * {@link #LOOKUP_WAIT_MILLIS}, whichever comes first.
     */
    synchronized Future<Void> refresh(Context context) {
        if (lookup.isDone()) {
            lookup = CompletableFuture.runAsync(this::lookUp, threads);
            ready = Future.fromCompletionStage(lookup, context)
                    .timeout(LOOKUP_WAIT_MILLIS, MILLISECONDS)
                    .otherwiseEmpty();
        }
        return ready;
    }

    private void lookUp() {
        try {
            var _ = InetAddress.getAllByName(host);
        } catch (UnknownHostException _) {
            // The connection attempt that follows reports the failure.
        }
    }
}
