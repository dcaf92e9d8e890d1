package io.incumbent.api.connection;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.vertx.core.http.HttpConnection;
import io.vertx.core.http.HttpVersion;
import io.vertx.ext.web.RoutingContext;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Tracks one connection and closes it in any of these cases:
 *
 * <ul>
 *   <li>The headers of a request do not arrive within the timeout, measured from their first byte or, for the first
 *       request, from when the connection was opened.
 *   <li>The client stops reading a response for longer than the timeout.
 *   <li>The connection is idle for longer than the timeout while the port is near its connection limit.
 *   <li>{@link ServerConnections} closes it after a leadership change or during shutdown.
 * </ul>
 *
 * <p>All state except the volatile fields is confined to the event loop of the connection.
 */
final class OpenConnection extends ChannelInboundHandlerAdapter {

    private static final int CHECKS_PER_TIMEOUT = 4;

    /** {@link #onIdleTick} runs every 100 ms. Ten ticks are longer than the gap between a busy sender's requests. */
    private static final int IDLE_TICKS_BEFORE_CLOSE = 10;

    private static final long HTTP2_NO_ERROR = 0;
    private static final long HTTP2_SHUTDOWN_DELAY_SECONDS = 2;

    /**
     * Sending the highest stream ID in GOAWAY ensures that requests that the client starts before it reads the frame
     * are still served (RFC 9113, section 6.8).
     */
    private static final int MAX_STREAM_ID = Integer.MAX_VALUE;

    private final Channel channel;
    private final long timeoutNanos;
    private final BooleanSupplier nearLimit;
    private final long openedAt = System.nanoTime();

    /** Null until the first request arrives. */
    private volatile @Nullable HttpConnection httpConnection;

    volatile boolean closeAfterResponse;

    /** Whether a webhook was received on this connection while this instance was the leader. */
    volatile boolean servedAsLeader;

    private @Nullable Future<?> periodicCheck;
    private int activeRequests;
    private boolean awaitingHeaders = true;
    private boolean http2;
    private long waitingSince = System.nanoTime(); // When the last request ended or the awaited headers began.
    private long unsentBytesAtLastCheck;
    private int stalledChecks;
    private int idleTicks;
    private boolean closing;

    OpenConnection(Channel channel, Duration timeout, BooleanSupplier nearLimit) {
        this.channel = channel;
        this.timeoutNanos = timeout.toNanos();
        this.nearLimit = nearLimit;
    }

    /**
     * Returns the tracker of a channel. The result is empty if the channel is closed, or if the server was not started
     * through {@code Main}, as in a Quarkus test.
     */
    static Optional<OpenConnection> of(Channel channel) {
        return Optional.ofNullable(channel.pipeline().get(OpenConnection.class));
    }

    @Override
    public void channelActive(ChannelHandlerContext context) {
        long period = timeoutNanos / CHECKS_PER_TIMEOUT;
        periodicCheck =
                context.executor().scheduleAtFixedRate(this::checkTimeouts, period, period, TimeUnit.NANOSECONDS);
        context.fireChannelActive();
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        if (periodicCheck != null) {
            periodicCheck.cancel(false);
        }
        context.fireChannelInactive();
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object bytes) {
        // Bytes on an idle connection start a request, except with HTTP/2, where they can be control frames.
        if (activeRequests == 0 && !awaitingHeaders && !http2) {
            awaitingHeaders = true;
            waitingSince = System.nanoTime();
        }
        context.fireChannelRead(bytes);
    }

    /** Records that the headers of a request have arrived. Must be called on the event loop. */
    void onRequest(RoutingContext context) {
        httpConnection = context.request().connection();
        http2 = context.request().version() == HttpVersion.HTTP_2;
        activeRequests++;
        idleTicks = 0;
        awaitingHeaders = false;
        MemoryMeter.of(channel).ifPresent(meter -> meter.onRequest(context));
        context.addEndHandler(_ -> runOnEventLoop(this::onRequestEnded));
    }

    /** Returns whether the connection has been open for the given duration without receiving any request. */
    boolean isUnusedFor(Duration duration) {
        return httpConnection == null && System.nanoTime() - openedAt >= duration.toNanos();
    }

    private void onRequestEnded() {
        activeRequests--;
        waitingSince = System.nanoTime();
        if (closeAfterResponse) {
            close();
        }
    }

    /** Called repeatedly after leadership is lost or during shutdown, to close the connection once it stays idle. */
    void onIdleTick() {
        runOnEventLoop(() -> {
            if (activeRequests == 0 && ++idleTicks >= IDLE_TICKS_BEFORE_CLOSE) {
                close();
            }
        });
    }

    /** Closes the connection gracefully, letting active HTTP/2 streams finish first. */
    private void close() {
        var connection = httpConnection;
        if (closing || connection == null) {
            return;
        }
        closing = true;
        if (http2) {
            connection.goAway(HTTP2_NO_ERROR, MAX_STREAM_ID);
            var _ = channel.eventLoop()
                    .schedule(() -> connection.shutdown(), HTTP2_SHUTDOWN_DELAY_SECONDS, TimeUnit.SECONDS);
        } else {
            var _ = connection.close();
        }
    }

    private void runOnEventLoop(Runnable task) {
        if (channel.eventLoop().inEventLoop()) {
            task.run();
        } else {
            channel.eventLoop().execute(task);
        }
    }

    private void checkTimeouts() {
        boolean timedOut = System.nanoTime() - waitingSince >= timeoutNanos;
        boolean waitedTooLong = activeRequests == 0 && timedOut && (awaitingHeaders || nearLimit.getAsBoolean());
        if (waitedTooLong || checkClientStalled()) {
            var _ = channel.close();
        }
    }

    /** Samples the pending response data, and returns whether the client has read none of it for a full timeout. */
    private boolean checkClientStalled() {
        long unsentBytes = channel.bytesBeforeWritable();
        boolean noProgress = unsentBytes > 0 && unsentBytes >= unsentBytesAtLastCheck;
        unsentBytesAtLastCheck = unsentBytes;
        stalledChecks = noProgress ? stalledChecks + 1 : 0;
        return stalledChecks > CHECKS_PER_TIMEOUT;
    }
}
