package io.incumbent.api.connection;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpRequestDecoder;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.util.AttributeKey;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpVersion;
import io.vertx.ext.web.RoutingContext;
import java.util.Objects;
import java.util.Optional;

/**
 * Estimates the memory that the request headers of one connection use, and reports it to the {@link HeaderBudget}. All
 * state is confined to the event loop of the connection.
 */
final class HeaderMeter {

    private static final AttributeKey<HeaderMeter> KEY = AttributeKey.valueOf(HeaderMeter.class.getName());

    /** The objects that represent one request, and one of its headers or query parameters. */
    private static final long REQUEST_OVERHEAD = 2048;

    private static final int FIELD_OVERHEAD = 160;

    /** The security and REST contexts, which webhooks do not have. */
    private static final int FRAMEWORK_OVERHEAD = 10 * 1024;

    private final Channel channel;
    private final HeaderBudget budget;

    /** What the HTTP/1 decoder has consumed since it last produced anything. */
    private long undecodedBytes;

    private long undecodedLines;

    /** The decoder keeps a buffer for the longest line that it has seen. */
    private long decoderBuffer;

    /** A pipelined HTTP/1 request that is waiting for its turn. */
    private long queuedRequest;

    /** The current HTTP/1 request, or the largest request on an HTTP/2 connection. */
    private long request;

    private long requestCount;

    private HeaderMeter(Channel channel, HeaderBudget budget) {
        this.channel = channel;
        this.budget = budget;
    }

    static void install(Channel channel, HeaderBudget budget) {
        var meter = new HeaderMeter(channel, budget);
        budget.add(channel);
        channel.attr(KEY).set(meter);
        channel.pipeline().addFirst(meter.new BeforeProtocolIsKnown());
    }

    /** The result is empty if the server was not started through {@code Main}, as in a Quarkus test. */
    static Optional<HeaderMeter> of(Channel channel) {
        return Optional.ofNullable(channel.attr(KEY).get());
    }

    void onRequest(RoutingContext context) {
        var received = context.request();
        boolean http2 = received.version() == HttpVersion.HTTP_2;
        request = Math.max(estimate(received), http2 ? request : 0);
        queuedRequest = 0;
        if (requestCount == 0) { // The first request may have been decoded before AfterDecoder was in place.
            undecodedBytes = 0;
            undecodedLines = 0;
        }
        long number = ++requestCount;
        report();
        context.addEndHandler(_ -> {
            if (channel.eventLoop().inEventLoop()) {
                onResponse(received, number);
            } else {
                channel.eventLoop().execute(() -> onResponse(received, number));
            }
        });
    }

    /** Records that the current request is about to enter the filters of Quarkus. */
    void onFrameworkRequest(HttpServerRequest received) {
        request = Math.max(request, estimate(received) + FRAMEWORK_OVERHEAD);
        report();
    }

    /** A request that was rejected early stays in memory while its body is discarded. */
    private void onResponse(HttpServerRequest received, long number) {
        boolean hasBody = received.headers().contains(HttpHeaders.CONTENT_LENGTH)
                || received.headers().contains(HttpHeaders.TRANSFER_ENCODING);
        if (received.version() != HttpVersion.HTTP_2 && number == requestCount && (!hasBody || received.isEnded())) {
            request = 0;
        }
        report();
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
            bytes.forEachByte(value -> {
                undecodedLines += value == '\n' ? 1 : 0;
                return true;
            });
        }
        context.fireChannelRead(message);
        if (undecodedBytes > 0 || queuedRequest > 0) {
            report();
        }
    }

    private long undecoded() {
        return undecodedBytes + FIELD_OVERHEAD * undecodedLines;
    }

    private void report() {
        var http2 = channel.pipeline().get(Http2ConnectionHandler.class);
        decoderBuffer = Math.max(decoderBuffer, undecodedBytes);
        budget.update(
                channel,
                http2 == null
                        ? decoderBuffer + undecoded() + queuedRequest + request
                        : request * http2.connection().numActiveStreams());
    }

    /** The server adds its decoder only after the TLS handshake or the first bytes have shown the protocol. */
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
            queuedRequest += message instanceof HttpRequest ? undecoded() : 0;
            undecodedBytes = 0;
            undecodedLines = 0;
            context.fireChannelRead(message);
        }
    }
}
