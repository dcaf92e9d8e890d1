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
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** One configured Sentinel, and what it has last reported about the primary. */
final class Sentinel {

    /**
     * @param url the primary's URL, with the settings of this Sentinel's address
     * @param server the primary's host and port
     * @param view empty if the user may not run {@code SENTINEL MASTER}
     */
    record Report(String url, String server, Optional<View> view) {

        /**
         * Returns whether this report shows that the other one predates a failover. A Sentinel that has lost its
         * primary proves nothing, because the epochs of the other Sentinels may have been reset since.
         */
        boolean supersedes(Report other) {
            return !server.equals(other.server)
                    && view.isPresent()
                    && other.view.isPresent()
                    && view.get().primaryUp()
                    && view.get().epoch() > other.view.get().epoch();
        }
    }

    /** @param epoch the configuration epoch, which each failover increases */
    record View(long epoch, boolean primaryUp) {}

    private final Vertx vertx;
    private final SentinelAddress address;
    private final String masterName;
    private final long timeoutMillis;
    private final Function<SentinelAddress, Redis> clientFactory;

    private Redis client;
    private Future<Report> latestQuery = Future.failedFuture("not queried yet");
    private volatile Optional<Report> latestReport = Optional.empty();
    private boolean closed;

    Sentinel(Vertx vertx, RedisOptions options, String address, Function<SentinelAddress, Redis> clientFactory) {
        this.vertx = vertx;
        this.address = new SentinelAddress(address);
        this.masterName = options.getMasterName();
        this.timeoutMillis = 2L * options.getNetClientOptions().getConnectTimeout();
        this.clientFactory = clientFactory;
        this.client = clientFactory.apply(this.address);
    }

    SentinelAddress address() {
        return address;
    }

    /** Returns the result of the query that has finished last, or empty if it has failed. */
    Optional<Report> latestReport() {
        return latestReport;
    }

    synchronized Future<Report> query() {
        latestQuery = client.connect()
                .compose(connection -> query(connection).eventually(() -> connection.close()))
                .timeout(timeoutMillis, MILLISECONDS)
                .andThen(result -> latestReport = Optional.ofNullable(result.result()));
        return latestQuery;
    }

    /** Queries the Sentinel unless a query is in progress, so that a silent one occupies few connections. */
    synchronized Future<Report> refresh() {
        return latestQuery.isComplete() ? query() : latestQuery;
    }

    /** Makes the next query use a new connection, which a load balancer may route to another Sentinel. */
    synchronized void reconnect() {
        if (!closed) {
            var previous = client;
            client = clientFactory.apply(address);
            vertx.setTimer(timeoutMillis, _ -> previous.close()); // The delay lets its other queries finish.
        }
    }

    synchronized void close() {
        closed = true;
        client.close();
    }

    /** Reads the epoch first, so that a failover in between cannot give the former primary the new epoch. */
    private Future<Report> query(RedisConnection connection) {
        var view = connection.send(command("MASTER")).map(Sentinel::toView).otherwise(Optional.empty());
        return connection
                .send(command("GET-MASTER-ADDR-BY-NAME"))
                .compose(reply -> view.compose(known -> toReport(reply, known)));
    }

    private Request command(String subcommand) {
        return Request.cmd(Command.SENTINEL).arg(subcommand).arg(masterName);
    }

    private static Optional<View> toView(@Nullable Response state) {
        if (state == null) {
            return Optional.empty();
        }
        var flags = state.get("flags").toString();
        boolean primaryUp = !flags.contains("s_down") && !flags.contains("disconnected");
        return Optional.of(new View(Long.parseLong(state.get("config-epoch").toString()), primaryUp));
    }

    private Future<Report> toReport(@Nullable Response reply, Optional<View> view) {
        if (reply == null) {
            return Future.failedFuture(
                    "Sentinel does not monitor '" + masterName + "'; check quarkus.redis.master-name");
        }
        var host = reply.get(0).toString();
        int port = Integer.parseInt(reply.get(1).toString());
        return Future.succeededFuture(new Report(address.primary(host, port), host + ":" + port, view));
    }
}
