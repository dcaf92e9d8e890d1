package io.incumbent.election.redis.client;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

import io.incumbent.election.redis.client.Sentinel.Report;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.redis.client.Command;
import io.vertx.redis.client.Redis;
import io.vertx.redis.client.RedisOptions;
import io.vertx.redis.client.Request;
import io.vertx.redis.client.Response;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * One search for the primary. As Redis's "Sentinel client spec" requires, it tries the Sentinels in turn, and accepts a
 * report only after the reported server has confirmed that it is a primary.
 *
 * <p>A former primary that has missed the failover confirms that too. The lookup therefore also queries the other
 * Sentinels, and prefers a working primary that most of them report. Without such a majority, it rejects a report if
 * one of theirs has a later epoch. It waits for them only before a change of server, so a silent Sentinel delays no
 * other request.
 */
final class PrimaryLookup {

    static final String FAILED = "Cannot connect to any of the provided endpoints";

    /** An address may be a load balancer for several Sentinels, so a lookup with fewer addresses reuses them. */
    private static final int MIN_ATTEMPTS = 3;

    /** A server and the client for it. */
    record Primary(String url, Redis client) {}

    /** @param newClient the client that this lookup has opened for the server, which the caller must close */
    record Result(Sentinel sentinel, String url, Optional<Redis> newClient) {}

    private final Vertx vertx;
    private final long timeoutMillis;
    private final List<Sentinel> sentinels;
    private final Optional<Primary> current;
    private final Function<String, Redis> clientFactory;
    private final Promise<Void> othersQueried = Promise.promise();

    // Both maps are keyed by URL, because most Sentinels report the same server.
    private final Map<String, Future<Void>> roleChecks = new HashMap<>();
    private final Map<String, Redis> newClients = new HashMap<>();

    private final List<Throwable> serverErrors = new ArrayList<>();
    private boolean finished;

    /** @param sentinels the Sentinels in the order in which they are tried */
    PrimaryLookup(
            Vertx vertx,
            RedisOptions options,
            List<Sentinel> sentinels,
            Optional<Primary> current,
            Function<String, Redis> clientFactory) {
        this.vertx = vertx;
        this.timeoutMillis = 2L * options.getNetClientOptions().getConnectTimeout();
        this.sentinels = sentinels;
        this.current = current;
        this.clientFactory = clientFactory;
    }

    Future<Result> run() {
        var attempts = IntStream.range(0, Math.max(MIN_ATTEMPTS, sentinels.size()))
                .mapToObj(index -> sentinels.get(index % sentinels.size()))
                .toList();
        var accepted = HedgedRequest.send(vertx, attempts, this::attempt);
        Future.join(sentinels.stream().skip(1).map(Sentinel::refresh).toList())
                .timeout(HedgedRequest.DELAY_MILLIS, MILLISECONDS)
                .onComplete(_ -> othersQueried.complete());
        return accepted.map(this::takeClient)
                .recover(error -> Future.failedFuture(explain(error)))
                .andThen(_ -> closeClients());
    }

    private Future<Result> attempt(Sentinel sentinel) {
        return sentinel.query()
                .compose(report -> verify(report)
                        .onFailure(_ -> sentinel.reconnect())
                        .map(new Result(sentinel, report.url(), Optional.empty())));
    }

    private Future<Void> verify(Report report) {
        return checkRole(report)
                .compose(_ -> isCurrent(report.url()) ? Future.<Void>succeededFuture() : othersQueried.future())
                .compose(_ -> isOverruled(report))
                .compose(overruled -> overruled
                        ? Future.failedFuture("other Sentinels contradict the primary " + report.server())
                        : Future.succeededFuture());
    }

    /** For a moment after a failover, most Sentinels can still report a server that has become a replica. */
    private Future<Boolean> isOverruled(Report report) {
        var majority = majorityReport();
        if (majority.isEmpty()) {
            return Future.succeededFuture(isSuperseded(report));
        }
        return majority.get().server().equals(report.server())
                ? Future.succeededFuture(false)
                : checkRole(majority.get()).transform(result -> Future.succeededFuture(result.succeeded()));
    }

    /** Returns a report of the server that more than half of the Sentinels consider a working primary. */
    private Optional<Report> majorityReport() {
        return sentinels.stream()
                .flatMap(sentinel -> sentinel.latestReport().stream())
                .filter(report -> report.view().map(Sentinel.View::primaryUp).orElse(true))
                .collect(Collectors.groupingBy(Report::server))
                .values()
                .stream()
                .filter(reports -> 2 * reports.size() > sentinels.size())
                .map(List::getFirst)
                .findAny();
    }

    private boolean isSuperseded(Report report) {
        return sentinels.stream()
                .flatMap(sentinel -> sentinel.latestReport().stream())
                .anyMatch(other -> other.supersedes(report));
    }

    private boolean isCurrent(String url) {
        return current.isPresent() && current.get().url().equals(url);
    }

    /** Reads the role with HELLO. Unlike ROLE and INFO, it needs no ACL permission. */
    private synchronized Future<Void> checkRole(Report report) {
        if (finished) {
            return Future.failedFuture("another Sentinel has responded first");
        }
        return roleChecks.computeIfAbsent(
                report.url(),
                url -> client(url)
                        .send(Request.cmd(Command.HELLO))
                        .timeout(timeoutMillis, MILLISECONDS)
                        .compose(reply -> requirePrimary(report, reply), PrimaryLookup::tolerateMissingCommand)
                        .andThen(result -> Optional.ofNullable(result.cause()).ifPresent(this::addServerError)));
    }

    private Redis client(String url) {
        return isCurrent(url) ? current.orElseThrow().client() : newClients.computeIfAbsent(url, clientFactory);
    }

    private static Future<Void> requirePrimary(Report report, @Nullable Response hello) {
        // The message starts with the error code that a replica returns for a write, which RedisFailure recognizes.
        return hello != null && String.valueOf(hello.get("role")).equals("master")
                ? Future.succeededFuture()
                : Future.failedFuture("READONLY Sentinel reports " + report.server() + ", which is not a primary");
    }

    /** An administrator or a proxy may have removed HELLO, which leaves only the Sentinel's word. */
    private static Future<Void> tolerateMissingCommand(Throwable error) {
        return String.valueOf(error.getMessage()).startsWith("ERR unknown command")
                ? Future.succeededFuture()
                : Future.failedFuture(error);
    }

    private synchronized void addServerError(Throwable error) {
        serverErrors.add(error);
    }

    /** If any Sentinel has reported a server, that server's error says more than the errors of other Sentinels. */
    private synchronized Throwable explain(Throwable error) {
        return serverErrors.isEmpty()
                ? new IOException(FAILED + ": " + error.getMessage(), error)
                : serverErrors.getFirst();
    }

    private synchronized Result takeClient(Result result) {
        return new Result(result.sentinel(), result.url(), Optional.ofNullable(newClients.remove(result.url())));
    }

    private synchronized void closeClients() {
        finished = true;
        newClients.values().forEach(Redis::close);
    }
}
