package io.incumbent.election.redis.client;

import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.redis.client.Command;
import io.vertx.redis.client.Redis;
import io.vertx.redis.client.RedisConnection;
import io.vertx.redis.client.RedisOptions;
import io.vertx.redis.client.Request;
import io.vertx.redis.client.Response;
import java.io.IOException;
import java.net.ConnectException;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A Redis Cluster client that depends only on the node that holds the lease. All keys of a group are on one node, and
 * any other node redirects to it.
 *
 * <p>This class is hand-written because the Vert.x cluster client needs every node for each call, which would make the
 * election depend on nodes that do not hold its lease.
 */
final class ClusterClient implements PooledClient {

    /** Tolerates a node with an outdated slot map just after a failover, but stops a redirect loop. */
    private static final int MAX_REDIRECTS = 3;

    private static final Pattern REDIRECT = Pattern.compile("(?:MOVED|ASK) \\d+ (?<host>\\S*):(?<port>\\d+)");

    /** Splits a URL around its host and port. */
    private static final Pattern ADDRESS =
            Pattern.compile("(?<prefix>\\w+://(?:.*@)?)(?<host>\\[[^]]*]|[^:/?]*)(?::\\d+)?(?<suffix>.*)");

    private final Vertx vertx;
    private final long cleanupDelayMillis;
    private final List<String> seedAddresses;
    private final Function<String, Redis> clientFactory;
    private final Map<String, Redis> clients = new ConcurrentHashMap<>();

    /** The node for the next request, which is normally the one that last held the lease. */
    private volatile String currentNode;

    /** Whether to start from the seed nodes, because no node has responded yet or the current one has failed. */
    private volatile boolean searching = true;

    /** Why a node could not be reached. The fallback to a seed node hides that, and only leads to another redirect. */
    private volatile Optional<ConnectFailure> lastFailure = Optional.empty();

    private long cleanupTimer = -1;
    private boolean closed;

    private record ConnectFailure(String address, Throwable error) {}

    /** The endpoints in the options are the seed nodes. */
    ClusterClient(Vertx vertx, RedisOptions options, Function<String, Redis> clientFactory) {
        this.vertx = vertx;
        this.cleanupDelayMillis = Math.max(1, 2L * options.getNetClientOptions().getConnectTimeout());
        this.seedAddresses = options.getEndpoints();
        this.clientFactory = clientFactory;
        this.currentNode = seedAddresses.getFirst();
    }

    /**
     * Connects to the node that holds the lease, and falls back to the seed nodes. Any node can serve a subscription,
     * because pub/sub messages are broadcast to the whole cluster.
     */
    @Override
    public Future<RedisConnection> connect() {
        if (searching) {
            return connectToSeed(seedAddresses);
        }
        var attempted = currentNode;
        return client(attempted).connect().recover(error -> {
            lastFailure = Optional.of(new ConnectFailure(attempted, error));
            onUnreachable(attempted);
            var failedNodeLast = Comparator.<String, Boolean>comparing(attempted::equals);
            return connectToSeed(seedAddresses.stream().sorted(failedNodeLast).toList());
        });
    }

    @Override
    public Future<@Nullable Response> send(Request request) {
        return send(request, MAX_REDIRECTS);
    }

    @Override
    public synchronized void close() {
        closed = true;
        clients.values().forEach(Redis::close);
    }

    private Future<RedisConnection> connectToSeed(List<String> seeds) {
        return HedgedRequest.send(vertx, seeds, this::probe).compose(seed -> {
            onSeedFound(seed);
            return client(seed).connect();
        });
    }

    /** Returns the address once the node's pool has a connection. */
    private Future<String> probe(String address) {
        return client(address).connect().compose(RedisConnection::close).map(address);
    }

    private synchronized void onUnreachable(String address) {
        if (address.equals(currentNode)) {
            searching = true;
        }
    }

    private synchronized void onSeedFound(String seed) {
        if (searching) { // Otherwise, another request has found a working node in the meantime.
            currentNode = seed;
            searching = false;
        }
        scheduleCleanup(); // The search may have opened a client for each seed node.
    }

    private Future<@Nullable Response> send(Request request, int redirectsLeft) {
        return PooledClient.super.send(request).recover(error -> {
            var redirect = REDIRECT.matcher(String.valueOf(error.getMessage()));
            if (!redirect.lookingAt()) {
                return Future.failedFuture(error);
            }
            var address = redirectAddress(redirect.group("host"), redirect.group("port"));
            if (redirectsLeft == 0) {
                // For a MOVED or ASK error, RedisFailure would advise using the cluster client, so replace the error.
                return Future.failedFuture(
                        explainRedirects(address, redirect.group("host") + ":" + redirect.group("port")));
            }
            if (redirect.group().startsWith("ASK")) { // The slot is migrating, so redirect only this request.
                return client(address)
                        .batch(List.of(Request.cmd(Command.ASKING), request))
                        .map(List::getLast);
            }
            switchToNode(address);
            return send(request, redirectsLeft - 1);
        });
    }

    /** @param node the host and port of the address, without its credentials */
    private IOException explainRedirects(String address, String node) {
        var problem = "the cluster keeps redirecting to " + node;
        return lastFailure
                .filter(failure -> failure.address().equals(address))
                .map(failure -> new IOException(problem + ": " + failure.error().getMessage(), failure.error()))
                .orElseGet(() -> new ConnectException(problem + ", which may be down"));
    }

    private synchronized void switchToNode(String address) {
        currentNode = address;
        searching = false;
        scheduleCleanup();
    }

    /** Closes the clients of the other nodes after a delay, which lets their requests finish. */
    private synchronized void scheduleCleanup() {
        vertx.cancelTimer(cleanupTimer);
        cleanupTimer = vertx.setTimer(cleanupDelayMillis, _ -> closeOtherClients());
    }

    /**
     * Keeps unused clients from accumulating. This also moves the subscription to the node that holds the lease, so
     * that no other node can delay notifications.
     */
    private synchronized void closeOtherClients() {
        for (var cached : Set.copyOf(clients.keySet())) {
            if (!searching && !cached.equals(currentNode)) {
                Optional.ofNullable(clients.remove(cached)).ifPresent(Redis::close);
            }
        }
    }

    private synchronized Redis client(String address) {
        var client = clients.computeIfAbsent(address, clientFactory);
        if (closed) {
            client.close(); // A request that has timed out can still follow a redirect.
        }
        return client;
    }

    /**
     * Builds the URL of a redirect target, keeping the scheme, credentials, and parameters of the current node. An
     * empty host means that the target has the same host as the current node.
     */
    private String redirectAddress(String host, String port) {
        var current = ADDRESS.matcher(currentNode);
        if (!current.matches()) {
            return currentNode;
        }
        var name = host.contains(":") ? "[" + host + "]" : host;
        return current.group("prefix") + (name.isEmpty() ? current.group("host") : name) + ":" + port
                + current.group("suffix");
    }
}
