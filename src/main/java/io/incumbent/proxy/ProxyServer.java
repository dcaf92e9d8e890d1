package io.incumbent.proxy;

import io.incumbent.platform.config.InstanceIdentity;
import io.incumbent.platform.logging.Causes;
import io.incumbent.platform.time.Deadline;
import io.micrometer.core.instrument.MeterRegistry;
import io.netty.channel.EventLoop;
import io.netty.channel.nio.NioEventLoopGroup;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.quarkus.runtime.configuration.ConfigurationException;
import java.time.Duration;
import java.util.OptionalLong;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.apache.commons.lang3.compare.ComparableUtils;

/**
 * Runs the proxy on an event loop of its own, so that it shares no thread with the Redis client or the probes. Other
 * threads call its methods, which may block.
 */
final class ProxyServer {

    private static final int SWEEP_MILLIS = 200;
    private static final int POLL_MILLIS = 10;

    /** The time to end the remaining requests after their deadline. */
    private static final Duration CLEANUP_TIME = Duration.ofSeconds(1);

    /** A stopping proxy listens this long even if it is idle, because Services and load balancers still route to it. */
    private static final Duration LINGER = Duration.ofSeconds(3);

    /** After this long without a new connection, no node is assumed to route to a stopping proxy anymore. */
    static final Duration QUIET_TIME = Duration.ofSeconds(1);

    private final EventLoop loop = new NioEventLoopGroup(1, new DefaultThreadFactory("proxy", true)).next();
    private final ProxySettings settings;
    private final ProxyTarget target;
    private final Routes routes;
    private final SentRequests sent;
    private final ClientConnections connections;
    private final Exchanges exchanges;
    private final Drain drain;

    /**
     * The total time that {@link #awaitOpenRequests} and {@link #awaitRerouting} may take during a shutdown. It is half
     * of the wait timeout, so that the held requests still have time to reach the successor.
     */
    private final Duration shutdownBudget;

    /** The used part of {@link #shutdownBudget}. {@link #finishRequests} also subtracts it from its own limit. */
    private volatile Duration spentInShutdown = Duration.ZERO;

    private volatile OptionalLong shutdownAt = OptionalLong.empty();
    private volatile boolean waitsCanceled;
    private long leaderSeenAt = System.nanoTime();

    ProxyServer(
            ProxySettings settings,
            Limits limits,
            InstanceIdentity identity,
            ProxyTarget target,
            Routes routes,
            MeterRegistry registry) {
        var memory = new ProxyMemory(limits);
        this.settings = settings;
        this.shutdownBudget = settings.waitTimeout().dividedBy(2);
        this.target = target;
        this.routes = routes;
        this.sent = new SentRequests(routes);
        this.exchanges = new Exchanges(
                loop,
                routes,
                sent,
                memory,
                new ProxyMetrics(registry, identity.group()),
                identity,
                limits,
                settings.waitTimeout());
        this.connections = new ClientConnections(loop, limits, memory, exchanges);
        this.drain = new Drain(sent, exchanges, routes, target);
    }

    /** @throws ConfigurationException if the port cannot be opened */
    void listen() {
        var bound = connections.listen(settings.listener()).awaitUninterruptibly();
        if (!bound.isSuccess()) {
            close();
            throw new ConfigurationException(
                    "the proxy cannot listen on " + settings.listener() + " (" + Causes.message(bound.cause())
                            + "). Set incumbent.proxy.port to a free port, and check incumbent.proxy.host.");
        }
        var _ = loop.scheduleWithFixedDelay(this::sweep, SWEEP_MILLIS, SWEEP_MILLIS, TimeUnit.MILLISECONDS);
    }

    /** Does not block. */
    void onLeadershipChanged() {
        try {
            loop.execute(this::sweep);
        } catch (RejectedExecutionException _) {
            // The proxy has just been closed.
        }
    }

    private void sweep() {
        long now = System.nanoTime();
        try {
            routes.followElection(loop);
            if (routes.current().isPresent()) {
                leaderSeenAt = now;
            }
            if (routes.isPaused() && exchanges.isAnyQueueHalfFull(now)) {
                drain.abortOverdue(now);
            }
            sent.enforceTimeouts(now);
            connections.followLeadership(routes.isLeader(), now);
            connections.closeIdle(now);
            connections.reclaimBuffers(now);
        } catch (RuntimeException e) { // Netty would silently cancel all further sweeps.
            exchanges.onError(e);
        }
    }

    /** Runs the first phase of a {@link Drain}. Only time spent during a shutdown uses {@link #shutdownBudget}. */
    void awaitOpenRequests() throws InterruptedException {
        long start = System.nanoTime();
        var spent = spentInShutdown;
        var remaining = shutdownBudget.minus(spent);
        await(
                target.stopTimeout(),
                () -> drain.shouldHold(start, System.nanoTime())
                        || timeInShutdown(start).compareTo(remaining) > 0);
        spentInShutdown = spent.plus(timeInShutdown(start));
    }

    /** Returns how much of the time since the given moment has passed during the shutdown, or zero without one. */
    private Duration timeInShutdown(long since) {
        long now = System.nanoTime();
        var shutdown = shutdownAt;
        return shutdown.isEmpty() ? Duration.ZERO : Duration.ofNanos(Math.min(now - since, now - shutdown.getAsLong()));
    }

    /** Runs the second phase of a {@link Drain}. The time limit here applies only if the event loop is stuck. */
    void drain() throws InterruptedException {
        routes.setPaused(true);
        await(target.stopTimeout().plus(CLEANUP_TIME), () -> drain.tryFinish(System.nanoTime()));
    }

    void resume() {
        routes.setPaused(false);
    }

    void beginShutdown() {
        shutdownAt = OptionalLong.of(System.nanoTime());
        loop.execute(connections::beginShutdown);
    }

    /**
     * Keeps forwarding for as long as new connections arrive. On a busy node, kube-proxy applies a change of the
     * Service late, and a connection to a pod that is gone hangs until its timeout.
     */
    void awaitRerouting() throws InterruptedException {
        long start = System.nanoTime();
        var spent = spentInShutdown;
        await(shutdownBudget.minus(spent), () -> {
            long now = System.nanoTime();
            return !connections.hasAcceptedWithin(QUIET_TIME, now) || hasNoLeader(now);
        });
        spentInShutdown = spent.plus(timeInShutdown(start));
    }

    /** Returns whether there has been no route to a leader for longer than {@link #LINGER}. */
    private boolean hasNoLeader(long now) {
        return now - leaderSeenAt > LINGER.toNanos();
    }

    /** Forwards the remaining requests, and returns when all connections are closed or the time is up. */
    void finishRequests() throws InterruptedException {
        await(LINGER, () -> false); // A sleep that cancelWaits() can end.
        loop.execute(connections::stopAccepting);
        var limit = ComparableUtils.max(settings.waitTimeout().plus(CLEANUP_TIME), target.stopTimeout())
                .minus(spentInShutdown);
        var rejectAt = Deadline.after(limit.minus(CLEANUP_TIME), System.nanoTime());
        await(limit, () -> {
            long now = System.nanoTime();
            sent.closeStreams();
            if (rejectAt.hasPassed(now) || hasNoLeader(now)) {
                exchanges.stopWaiting(); // There may be no leader until this instance has restarted.
            }
            return connections.isEmpty();
        });
    }

    void cancelWaits() {
        waitsCanceled = true;
    }

    void close() {
        var _ = loop.parent().shutdownGracefully(0, 0, TimeUnit.SECONDS);
    }

    /** Waits until the condition holds on the event loop, the limit has elapsed, or the waits are canceled. */
    private void await(Duration limit, BooleanSupplier condition) throws InterruptedException {
        var reached = new CountDownLatch(1);
        Runnable check = () -> {
            if (reached.getCount() > 0 && (condition.getAsBoolean() || waitsCanceled)) {
                reached.countDown();
            }
        };
        var timer = loop.scheduleWithFixedDelay(check, 0, POLL_MILLIS, TimeUnit.MILLISECONDS);
        try {
            var _ = reached.await(limit.toNanos(), TimeUnit.NANOSECONDS);
        } finally {
            timer.cancel(false);
        }
    }
}
