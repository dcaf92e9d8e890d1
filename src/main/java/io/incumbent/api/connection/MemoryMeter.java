package io.incumbent.api.connection;

import static io.netty.handler.codec.http.HttpConstants.LF;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpRequestDecoder;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.AttributeKey;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpVersion;
import io.vertx.ext.web.RoutingContext;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * Estimates the memory that one connection uses for itself, its request headers and its unsent responses, and reports
 * it to the {@link MemoryBudget}. Bodies have their own limits. All state is confined to the connection's event loop.
 *
 * <p>An HTTP/1 request counts as <em>undecoded</em> until the decoder has its complete headers, as <em>queued</em>
 * until the router receives it, and then as the current request until its response is sent.
 */
final class MemoryMeter {

    private static final AttributeKey<MemoryMeter> KEY = AttributeKey.valueOf(MemoryMeter.class.getName());

    private static final long CONNECTION_OVERHEAD = 7 * 1024;

    /** The additional state of TLS or HTTP/2. A connection that uses both needs twice as much. */
    private static final long PROTOCOL_OVERHEAD = 16 * 1024;

    /** The largest response that is written at once. Larger ones are written only as fast as the client reads them. */
    private static final long MAX_BUFFERED_RESPONSE = 256 * 1024;

    private static final long UNSENT_CHECK_MILLIS = 100;

    private static final long REQUEST_OVERHEAD = 2048;

    /** The objects that represent one header or query parameter. */
    private static final int FIELD_OVERHEAD = 160;

    /** The security and REST contexts that Quarkus creates for a request. Webhook requests do not have them. */
    private static final int FRAMEWORK_OVERHEAD = 7 * 1024;

    private final Channel channel;
    private final MemoryBudget budget;

    /** The bytes and lines that the HTTP/1 decoder has received since it last produced a message. */
    private long undecodedBytes;

    private long undecodedLines;

    /** The decoder keeps a buffer for the longest line that it has seen. */
    private long decoderBuffer;

    /** The size of the pipelined HTTP/1 requests that are waiting to be served. */
    private long queuedBytes;

    /** The size of the current HTTP/1 request, or of the largest request on an HTTP/2 connection. */
    private long requestBytes;

    private long requestCount;

    /** The size of each finished HTTP/2 response by stream ID, until the stream is closed. */
    private final Map<Integer, Long> http2Responses = new HashMap<>();

    private boolean unsentCheckScheduled;

    private MemoryMeter(Channel channel, MemoryBudget budget) {
        this.channel = channel;
        this.budget = budget;
    }

    static void install(Channel channel, MemoryBudget budget) {
        var meter = new MemoryMeter(channel, budget);
        budget.add(channel);
        channel.attr(KEY).set(meter);
        channel.pipeline().addFirst(meter.new BeforeProtocolIsKnown());
        budget.update(channel, CONNECTION_OVERHEAD);
    }

    /** The result is empty if the server was not started through {@code Main}, as in a Quarkus test. */
    static Optional<MemoryMeter> of(Channel channel) {
        return Optional.ofNullable(channel.attr(KEY).get());
    }

    void onRequest(RoutingContext context) {
        var request = context.request();
        long size = estimate(request);
        requestBytes = request.version() == HttpVersion.HTTP_2 ? Math.max(requestBytes, size) : size;
        queuedBytes = 0;
        if (requestCount == 0) { // AfterDecoder normally resets these, but may be installed after the first request.
            undecodedBytes = 0;
            undecodedLines = 0;
        }
        long requestNumber = ++requestCount;
        report();
        context.addEndHandler(_ -> onResponse(request, requestNumber));
    }

    /** Records that the current request is about to enter the filters of Quarkus. */
    void onFrameworkRequest(HttpServerRequest request) {
        requestBytes = Math.max(requestBytes, estimate(request) + FRAMEWORK_OVERHEAD);
        report();
    }

    /** Counts an HTTP/2 response as unsent, or stops counting an HTTP/1 request if its body has been read. */
    private void onResponse(HttpServerRequest request, long requestNumber) {
        boolean hasBody = request.headers().contains(HttpHeaders.CONTENT_LENGTH)
                || request.headers().contains(HttpHeaders.TRANSFER_ENCODING);
        boolean bodyRead = !hasBody || request.isEnded(); // After an early rejection, it may still be arriving.
        boolean http2 = request.version() == HttpVersion.HTTP_2;
        int stream = request.streamId();
        long size = Math.min(request.response().bytesWritten(), MAX_BUFFERED_RESPONSE);
        // The task runs after the flush. It must not capture the request, or a burst would keep many of them in memory.
        channel.eventLoop().execute(() -> {
            boolean nextRequestStarted = requestCount != requestNumber;
            if (http2) {
                http2Responses.put(stream, size);
            } else if (bodyRead && !nextRequestStarted) {
                requestBytes = 0;
            }
            report();
        });
    }

    private static long estimate(HttpServerRequest request) {
        var uri = Objects.requireNonNullElse(request.uri(), "");
        long bytes = REQUEST_OVERHEAD + uri.length();
        if (uri.contains("?")) {
            bytes += FIELD_OVERHEAD
                    * uri.chars().filter(c -> c == '&' || c == ';').count();
        }
        for (var header : request.headers()) {
            bytes += FIELD_OVERHEAD
                    + header.getKey().length()
                    + header.getValue().length();
        }
        return bytes;
    }

    private void countAndPassOn(ChannelHandlerContext context, Object message) {
        if (message instanceof ByteBuf bytes) {
            undecodedBytes += bytes.readableBytes();
            int end = bytes.writerIndex();
            for (int i = bytes.indexOf(bytes.readerIndex(), end, LF); i >= 0; i = bytes.indexOf(i + 1, end, LF)) {
                undecodedLines++;
            }
        }
        // This runs the decoder and the router, which reset the counters if the bytes complete a request.
        context.fireChannelRead(message);
        if (undecodedBytes > 0 || queuedBytes > 0) {
            report();
        }
    }

    private long undecodedSize() {
        return undecodedBytes + FIELD_OVERHEAD * undecodedLines;
    }

    private void report() {
        var http2 = channel.pipeline().get(Http2ConnectionHandler.class);
        decoderBuffer = Math.max(decoderBuffer, undecodedBytes);
        boolean tls = channel.pipeline().get(SslHandler.class) != null;
        long inUse = CONNECTION_OVERHEAD + (tls ? PROTOCOL_OVERHEAD : 0);
        long unsent;
        if (http2 == null) {
            inUse += decoderBuffer + undecodedSize() + queuedBytes + requestBytes;
            unsent = unsentHttp1Bytes();
        } else {
            inUse += PROTOCOL_OVERHEAD + requestBytes * http2.connection().numActiveStreams();
            unsent = unsentHttp2Bytes(http2);
        }
        budget.update(channel, inUse + unsent);
        // Nothing reports when the client has read a response, so poll until it has.
        if (unsent > 0 && !unsentCheckScheduled && channel.isOpen()) {
            unsentCheckScheduled = true;
            var _ = channel.eventLoop().schedule(this::checkUnsent, UNSENT_CHECK_MILLIS, TimeUnit.MILLISECONDS);
        }
    }

    private void checkUnsent() {
        unsentCheckScheduled = false;
        report();
    }

    private long unsentHttp1Bytes() {
        var buffer = channel.unsafe().outboundBuffer();
        return buffer == null ? 0 : buffer.totalPendingWriteBytes();
    }

    private long unsentHttp2Bytes(Http2ConnectionHandler http2) {
        http2Responses.keySet().removeIf(id -> http2.connection().stream(id) == null);
        return http2Responses.values().stream().mapToLong(Long::longValue).sum();
    }

    /**
     * The server adds its decoder only after the TLS handshake or the first bytes have shown the protocol. This handler
     * counts the bytes until then. It then removes itself, and for HTTP/1 adds a handler on each side of the decoder.
     */
    private final class BeforeProtocolIsKnown extends ChannelInboundHandlerAdapter {

        @Override
        public void channelRead(ChannelHandlerContext context, Object message) {
            var pipeline = context.pipeline();
            var decoder = pipeline.context(HttpRequestDecoder.class);
            if (decoder == null && pipeline.get(Http2ConnectionHandler.class) == null) {
                countAndPassOn(context, message);
                return;
            }
            if (decoder != null) {
                pipeline.addBefore(decoder.name(), null, new BeforeDecoder())
                        .addAfter(decoder.name(), null, new AfterDecoder());
            }
            pipeline.remove(this);
            context.fireChannelRead(message);
        }
    }

    private final class BeforeDecoder extends ChannelInboundHandlerAdapter {

        @Override
        public void channelRead(ChannelHandlerContext context, Object message) {
            countAndPassOn(context, message);
        }
    }

    private final class AfterDecoder extends ChannelInboundHandlerAdapter {

        @Override
        public void channelRead(ChannelHandlerContext context, Object message) {
            queuedBytes += message instanceof HttpRequest ? undecodedSize() : 0;
            undecodedBytes = 0;
            undecodedLines = 0;
            context.fireChannelRead(message);
        }
    }
}
