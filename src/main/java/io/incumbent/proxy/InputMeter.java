package io.incumbent.proxy;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpRequest;
import java.util.ArrayDeque;
import java.util.Objects;
import java.util.Queue;
import java.util.function.BooleanSupplier;
import java.util.function.LongConsumer;

/**
 * Estimates the memory that a connection's input occupies. Vert.x limits neither pipelined requests nor the objects
 * that many tiny headers or chunks turn into, so the number of connections alone does not bound it.
 */
final class InputMeter extends ChannelInboundHandlerAdapter {

    private static final int BYTES_PER_REQUEST = 2048;
    private static final int BYTES_PER_HEADER_OR_CHUNK = 250;

    /** The worst case for headers that are still being decoded. */
    private static final int BYTES_PER_UNDECODED_BYTE = 32;

    private final LongConsumer onChange;
    private final Queue<Long> heads = new ArrayDeque<>(1);
    private long headBytes;
    private long bodyBytes;
    private long undecodedBytes;
    private long reported;

    /**
     * Adds a meter to the channel's pipeline.
     *
     * @param bodyFlows whether the chunks that were read earlier have been passed on
     * @param onChange receives each change of the estimate
     */
    InputMeter(Channel channel, BooleanSupplier bodyFlows, LongConsumer onChange) {
        this.onChange = onChange;
        channel.pipeline()
                .addBefore(ProxyTransport.VERTX_HANDLER, null, this)
                .addFirst(new ChannelInboundHandlerAdapter() {
                    @Override
                    public void channelRead(ChannelHandlerContext context, Object message) {
                        if (heads.size() <= 1 && bodyFlows.getAsBoolean()) {
                            bodyBytes = 0;
                        }
                        undecodedBytes += (long) ((ByteBuf) message).readableBytes() * BYTES_PER_UNDECODED_BYTE;
                        context.fireChannelRead(message);
                        report();
                    }
                });
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        undecodedBytes = 0;
        if (message instanceof HttpRequest request) {
            long bytes = BYTES_PER_REQUEST + 3L * request.uri().length();
            for (var headers = request.headers().iteratorCharSequence(); headers.hasNext(); ) {
                var header = headers.next();
                bytes += BYTES_PER_HEADER_OR_CHUNK
                        + 2L * header.getKey().length()
                        + header.getValue().length();
            }
            heads.add(bytes);
            headBytes += bytes;
        } else if (message instanceof HttpContent chunk && !heads.isEmpty()) {
            bodyBytes += BYTES_PER_HEADER_OR_CHUNK + chunk.content().readableBytes();
        }
        context.fireChannelRead(message);
    }

    /** Vert.x would report a reset connection to a pipelined request that has no response yet, and fail. */
    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        ProxyTransport.abort(context.channel());
    }

    void onRequestFinished() {
        headBytes -= Objects.requireNonNullElse(heads.poll(), 0L);
        if (heads.isEmpty()) {
            bodyBytes = 0;
        }
        report();
    }

    long bytes() {
        return reported;
    }

    private void report() {
        long change = headBytes + bodyBytes + undecodedBytes - reported;
        reported += change;
        onChange.accept(change);
    }
}
