package io.incumbent.webhook.dispatch.delivery.http;

import io.incumbent.platform.logging.DurationText;
import io.incumbent.platform.time.Deadline;
import io.incumbent.platform.time.Ticker;
import io.incumbent.platform.tls.ReloadingTls;
import io.incumbent.platform.tls.TlsMaterial;
import io.incumbent.webhook.dispatch.delivery.http.Connections.PendingRequest;
import io.incumbent.webhook.dispatch.delivery.http.TargetClient.Resolver;
import io.vertx.core.Context;
import io.vertx.core.Future;
import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Provides connections from the current {@link Connections}, and replaces that pool when it is old or has failed. It is
 * confined to the event loop of its {@link TargetClient}.
 *
 * <p>The Vert.x client alone does not fail over between the addresses of a host within one connect timeout, so this
 * class resolves the host itself, and the pool tries each address.
 */
final class CurrentConnections {

    /** Connections are replaced this often, so that DNS changes and connection-level load balancing take effect. */
    private static final Duration POOL_LIFETIME = Duration.ofSeconds(30);

    /**
     * How long a request waits for another request's lookup before it starts its own. While one lookup hangs, the JVM
     * returns the last known address to the others.
     */
    private static final long SHARED_LOOKUP_MILLIS = 200;

    private final Route route;
    private final FailedAddresses failedAddresses;
    private final ReloadingTls tls;
    private final Duration connectTimeout;
    private final Context eventLoop;
    private final Ticker ticker;
    private final Resolver resolver;

    /** Lookups block, so they must not run on the event loop. A DNS call would also pin a virtual thread's carrier. */
    private final Executor lookupThreads = Executors.newCachedThreadPool(
            Thread.ofPlatform().name("delivery-lookup-", 0).daemon().factory());

    private Optional<Pool> current = Optional.empty();
    private Optional<Future<Lookup>> lastLookup = Optional.empty();

    private record Pool(Connections connections, Deadline deadline) {}

    /** What a new pool needs from the DNS and the file system, either of which can block. */
    private record Lookup(List<InetAddress> addresses, TlsMaterial tls) {}

    CurrentConnections(
            Route route,
            ReloadingTls tls,
            Duration connectTimeout,
            Context eventLoop,
            Ticker ticker,
            Resolver resolver) {
        this.route = route;
        this.failedAddresses = new FailedAddresses(ticker);
        this.tls = tls;
        this.connectTimeout = connectTimeout;
        this.eventLoop = eventLoop;
        this.ticker = ticker;
        this.resolver = resolver;
    }

    /** Obtains a connection for one request. If there is none, the future fails with an {@link IOException}. */
    Future<PendingRequest> open() {
        var deadline = Deadline.after(connectTimeout, ticker.nanos());
        var cached = unexpiredPool();
        if (cached.isEmpty()) {
            return openAfterLookup(deadline);
        }
        // The host may have new addresses, so resolve it again after a failure.
        return open(cached.get().connections(), deadline)
                .recover(failure ->
                        deadline.hasPassed(ticker.nanos()) ? Future.failedFuture(failure) : openAfterLookup(deadline));
    }

    private Optional<Pool> unexpiredPool() {
        return current.filter(pool -> !pool.deadline().hasPassed(ticker.nanos()));
    }

    private Future<PendingRequest> open(Connections connections, Deadline deadline) {
        return connections.open(deadline).andThen(result -> {
            if (result.failed() && current.isPresent() && current.get().connections() == connections) {
                retireCurrent();
            }
        });
    }

    private Future<PendingRequest> openAfterLookup(Deadline deadline) {
        return lookUp(deadline).compose(lookup -> {
            // Another request may have replaced the pool during the lookup.
            if (unexpiredPool().isEmpty()) {
                retireCurrent();
                var connections = new Connections(
                        route,
                        lookup.addresses(),
                        failedAddresses,
                        lookup.tls(),
                        connectTimeout,
                        eventLoop.owner(),
                        ticker);
                current = Optional.of(new Pool(connections, Deadline.after(POOL_LIFETIME, ticker.nanos())));
            }
            return open(current.orElseThrow().connections(), deadline);
        });
    }

    private void retireCurrent() {
        current.ifPresent(pool -> pool.connections().retire());
        current = Optional.empty();
    }

    private Future<Lookup> lookUp(Deadline deadline) {
        return joinOrStartLookup()
                .timeout(Math.max(1, deadline.remaining(ticker.nanos()).toMillis()), TimeUnit.MILLISECONDS)
                .recover(failure -> Future.failedFuture(
                        failure instanceof TimeoutException
                                ? new IOException("DNS lookup of " + route.firstHop() + " timed out after "
                                        + DurationText.of(connectTimeout))
                                : failure));
    }

    /** Joins a lookup in progress, so that a burst of requests does not start a thread each. */
    private Future<Lookup> joinOrStartLookup() {
        if (lastLookup.isEmpty() || lastLookup.get().isComplete()) {
            return startLookup();
        }
        return lastLookup
                .get()
                .timeout(SHARED_LOOKUP_MILLIS, TimeUnit.MILLISECONDS)
                .recover(failure -> failure instanceof TimeoutException ? startLookup() : Future.failedFuture(failure));
    }

    private Future<Lookup> startLookup() {
        var result = new CompletableFuture<Lookup>();
        lookupThreads.execute(() -> {
            try {
                result.complete(new Lookup(resolve(), tls.current()));
            } catch (IOException | RuntimeException | Error e) {
                result.completeExceptionally(e);
            }
        });
        var lookup = Future.fromCompletionStage(result, eventLoop);
        lastLookup = Optional.of(lookup);
        return lookup;
    }

    private List<InetAddress> resolve() throws IOException {
        try {
            var addresses = List.of(resolver.resolve(route.firstHop()));
            if (addresses.isEmpty()) {
                throw new IOException("no address found for host " + route.firstHop());
            }
            return addresses;
        } catch (UnknownHostException | RuntimeException _) {
            throw new IOException("unknown host " + route.firstHop());
        }
    }
}
