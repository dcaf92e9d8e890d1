package io.incumbent.election.redis;

import io.vertx.core.Future;
import io.vertx.redis.client.Command;
import io.vertx.redis.client.Redis;
import io.vertx.redis.client.RedisConnection;
import io.vertx.redis.client.Request;
import io.vertx.redis.client.Response;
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

    /**
     * The redirect limit. It tolerates a node with an outdated slot map just after a failover, but stops a redirect
     * loop.
     */
    private static final int MAX_REDIRECTS = 3;

    private static final Pattern REDIRECT = Pattern.compile("(?:MOVED|ASK) \\d+ (?<host>\\S*):(?<port>\\d+)");

    /** Splits a URL around its host and port. */
    private static final Pattern ADDRESS =
            Pattern.compile("(?<prefix>\\w+://(?:.*@)?)(?<host>\\[[^]]*]|[^:/?]*)(?::\\d+)?(?<suffix>.*)");

    private final List<String> seedAddresses;
    private final Function<String, Redis> clientFactory;
    private final Map<String, Redis> clients = new ConcurrentHashMap<>();

    /** The node for the next request, which is normally the one that last held the lease. */
    private volatile String currentNode;

    /**
     * Creates the client.
     *
     * @param seedAddresses the nodes to contact initially, and whenever the current node is unreachable
     */
    ClusterClient(List<String> seedAddresses, Function<String, Redis> clientFactory) {
        this.seedAddresses = seedAddresses;
        this.clientFactory = clientFactory;
        this.currentNode = seedAddresses.getFirst();
    }

    /**
     * Connects to the node that holds the lease, and falls back to the seed nodes. Any node can serve a subscription,
     * because pub/sub messages are broadcast to the whole cluster.
     */
    @Override
    public Future<RedisConnection> connect() {
        return connect(seedAddresses.size());
    }

    @Override
    public Future<@Nullable Response> send(Request request) {
        return send(request, MAX_REDIRECTS);
    }

    @Override
    public void close() {
        clients.values().forEach(Redis::close);
    }

    private Future<RedisConnection> connect(int retriesLeft) {
        var attempted = currentNode;
        return client(attempted).connect().recover(error -> {
            currentNode = seedAddresses.get((seedAddresses.indexOf(attempted) + 1) % seedAddresses.size());
            return retriesLeft > 0 ? connect(retriesLeft - 1) : Future.failedFuture(error);
        });
    }

    private Future<@Nullable Response> send(Request request, int redirectsLeft) {
        return PooledClient.super.send(request).recover(error -> {
            var redirect = REDIRECT.matcher(String.valueOf(error.getMessage()));
            if (redirectsLeft == 0 || !redirect.lookingAt()) {
                return Future.failedFuture(error);
            }
            var address = redirectAddress(redirect.group("host"), redirect.group("port"));
            if (redirect.group().startsWith("ASK")) { // The slot is migrating, so redirect only this request.
                return client(address)
                        .batch(List.of(Request.cmd(Command.ASKING), request))
                        .map(List::getLast);
            }
            switchToNode(address);
            return send(request, redirectsLeft - 1);
        });
    }

    /**
     * Sends future requests to the given node. Closes the clients for all other nodes except the seeds, because node
     * addresses change over time and unused clients would accumulate.
     */
    private void switchToNode(String address) {
        currentNode = address;
        for (var cached : Set.copyOf(clients.keySet())) {
            if (!cached.equals(address) && !seedAddresses.contains(cached)) {
                Optional.ofNullable(clients.remove(cached)).ifPresent(Redis::close);
            }
        }
    }

    private Redis client(String address) {
        return clients.computeIfAbsent(address, clientFactory);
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
