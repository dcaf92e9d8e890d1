package io.incumbent.proxy;

import io.incumbent.platform.time.Deadline;
import io.netty.channel.EventLoop;
import java.net.BindException;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Opens the connections to the next hop. Some servers limit their connections, or even serve only one at a time, so
 * each new connection to the application causes the oldest idle one to be closed.
 */
final class Upstreams {

    /** The delay before the oldest idle connection is closed. If its client reuses it meanwhile, it stays open. */
    private static final int IDLE_CLOSE_DELAY_MILLIS = 10;

    /**
     * Limits orderly closes, because each leaves a local port in TIME_WAIT for a minute, unlike a reset. This rate uses
     * less than half of Linux's 28,000 ephemeral ports. Idle connections that are closed beyond it may be reset.
     */
    static final int ORDERLY_CLOSES_PER_SECOND = 200;

    private final LinkedHashSet<Upstream> idle = new LinkedHashSet<>();
    private final EventLoop loop;
    private final ProxyMemory memory;
    private Deadline secondEndsAt = new Deadline(System.nanoTime());
    private int orderlyCloses;

    Upstreams(EventLoop loop, ProxyMemory memory) {
        this.loop = loop;
        this.memory = memory;
    }

    Upstream open(Route route, Optional<Peer> remotePeer, Consumer<SocketBuffers.Usage> sizeBuffers, Runnable onChange)
            throws UnknownHostException, BindException {
        if (route instanceof Route.Local && !idle.isEmpty()) {
            var oldest = idle.removeFirst();
            var _ = loop.schedule(() -> closeUnlessReused(oldest), IDLE_CLOSE_DELAY_MILLIS, TimeUnit.MILLISECONDS);
        }
        return new Upstream(
                route,
                remotePeer,
                loop,
                memory,
                idle,
                () -> allowOrderlyClose(System.nanoTime()),
                sizeBuffers,
                onChange);
    }

    boolean allowOrderlyClose(long now) {
        if (secondEndsAt.hasPassed(now)) {
            secondEndsAt = Deadline.after(Duration.ofSeconds(1), now);
            orderlyCloses = 0;
        }
        return ++orderlyCloses <= ORDERLY_CLOSES_PER_SECOND;
    }

    private void closeUnlessReused(Upstream upstream) {
        // If it has been reused since open() removed it from the set, it is either busy or back in the set.
        if (upstream.isIdle() && !idle.contains(upstream)) {
            upstream.close();
        }
    }
}
