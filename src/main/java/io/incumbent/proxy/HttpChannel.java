package io.incumbent.proxy;

import io.incumbent.platform.logging.Causes;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.channel.socket.SocketChannel;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpObjectEncoder;
import io.netty.handler.codec.http.LastHttpContent;
import org.jspecify.annotations.Nullable;

/**
 * A socket to a client or an upstream. The data from one read is written to the other socket as one buffer, and
 * reading pauses until the kernel has accepted that buffer, so memory use does not depend on chunk or frame sizes.
 */
final class HttpChannel extends ChannelDuplexHandler {

    private static final int INITIAL_OUTPUT_BYTES = 1024;

    /** How far a body has been relayed. */
    enum Transfer {
        PENDING,
        COMPLETE,
        /** The sender has closed the connection without marking the end of the body. */
        CLOSED,
        MALFORMED
    }

    private final MessageReader reader = new MessageReader();
    private final SocketChannel socket;
    private final ChannelHandlerContext context;
    private final ProxyMemory memory;
    private final SocketBuffers.Usage buffers;
    private final Runnable onChange;

    private @Nullable ByteBuf output;
    private int unsentBytes;
    private long receivedBytes;
    private boolean inputEnded;
    private boolean broken;
    private boolean reset;

    /** @param onChange runs when the socket has received data, has become writable again, or has ended */
    HttpChannel(SocketChannel socket, HttpObjectEncoder<?> encoder, ProxyMemory memory, Runnable onChange) {
        this.socket = socket;
        this.memory = memory;
        this.onChange = onChange;
        // A failed write must not close the socket, because a server may respond and close without reading an upload.
        socket.config()
                .setAutoClose(false)
                .setAllowHalfClosure(true)
                .setKeepAlive(true)
                .setRecvByteBufAllocator(memory);
        this.buffers = memory.socketBuffers().configure(socket);
        this.context = socket.pipeline().addLast(this, encoder).firstContext();
    }

    MessageReader reader() {
        return reader;
    }

    SocketBuffers.Usage buffers() {
        return buffers;
    }

    /** Relays as much of the current body as has arrived. Trailers are dropped. */
    Transfer relayBodyTo(HttpChannel receiver) {
        if (!receiver.isWritable()) {
            return Transfer.PENDING;
        }
        while (reader.next() instanceof HttpContent chunk) {
            if (chunk.decoderResult().isFailure()) {
                return Transfer.MALFORMED;
            }
            receiver.send(chunk.content());
            if (chunk instanceof LastHttpContent) {
                receiver.send(LastHttpContent.EMPTY_LAST_CONTENT);
                return Transfer.COMPLETE;
            }
        }
        return inputEnded ? Transfer.CLOSED : Transfer.PENDING;
    }

    /** Passes a part of a message through the encoder to {@link #write}. It is sent by {@link #flushOutput}. */
    void send(Object part) {
        if (!broken) {
            var _ = socket.write(part, socket.voidPromise());
        }
    }

    /** Intercepts the output of the encoder, and collects it in one buffer instead of writing it to the socket. */
    @Override
    public void write(ChannelHandlerContext unused, Object message, ChannelPromise promise) {
        var bytes = (ByteBuf) message;
        if (bytes.isReadable()) {
            if (output == null) {
                output = socket.alloc().ioBuffer(Math.max(INITIAL_OUTPUT_BYTES, bytes.readableBytes()));
            }
            output.writeBytes(bytes);
        }
        bytes.release();
    }

    void flushOutput() {
        var bytes = output;
        if (bytes == null || !isWritable()) {
            return;
        }
        output = null;
        int size = bytes.capacity(); // The whole buffer stays allocated until the write has finished.
        var written = context.writeAndFlush(bytes);
        if (!written.isDone()) {
            buffers.onSendBlocked(System.nanoTime());
        }
        if (!written.isSuccess()) {
            unsentBytes = size; // The write is pending or has failed. The listener handles both cases.
            var _ = written.addListener(_ -> onWriteFinished(written));
        }
    }

    private void onWriteFinished(ChannelFuture written) {
        unsentBytes = 0;
        if (!written.isSuccess()) {
            broken = true;
            // A failed write consumes the socket's error, so no read will report a reset, and it must be recorded here.
            // "Broken pipe" (EPIPE) is no reset: the peer closed in an orderly way first, so no input was lost.
            reset |= !Causes.anyMatch(written.cause(), it -> Causes.message(it).contains("Broken pipe"));
        }
        onChange.run();
    }

    void updateReading(boolean receiverIsWritable) {
        boolean hasRoom = reader.needsInput() || reader.bufferBytes() < memory.readAhead();
        socket.config().setAutoRead(receiverIsWritable && hasRoom && !inputEnded);
    }

    /** Treats all further bytes as opaque, in both directions. */
    void switchProtocols() {
        reader.expect(MessageReader.Format.OPAQUE);
        if (!broken) {
            socket.pipeline().removeLast(); // Removes the HTTP encoder.
        }
    }

    /** Half-closes the connection, unless output is still pending. */
    void shutDownOutput() {
        flushOutput();
        if (isWritable() && !socket.isOutputShutdown()) {
            var _ = socket.shutdownOutput();
        }
    }

    /** Sets whether closing resets the connection. The kernel applies this even if the process is killed. */
    void setResetOnClose(boolean enabled) {
        if (socket.isOpen()) {
            socket.config().setSoLinger(enabled ? 0 : -1);
        }
    }

    /** Closes the connection without waiting for pending output, and frees its memory immediately. */
    void abort() {
        broken = true;
        inputEnded = true;
        reader.clear();
        if (output != null) {
            output.release();
            output = null;
        }
        var _ = socket.close();
    }

    boolean isWritable() {
        return unsentBytes == 0;
    }

    long receivedBytes() {
        return receivedBytes;
    }

    boolean hasInputEnded() {
        return inputEnded;
    }

    /** Returns whether input may have been lost, because the peer did not close in an orderly way. */
    boolean wasReset() {
        return reset;
    }

    /** Returns whether nothing more can be written. */
    boolean isBroken() {
        return broken;
    }

    /** Returns whether the connection is open in both directions, and has no data in either. */
    boolean isReusable() {
        return !inputEnded && !broken && reader.isEmpty() && isWritable() && !socket.isOutputShutdown();
    }

    long memoryBytes() {
        return reader.decoderBytes() + reader.bufferBytes() + unsentBytes + (output == null ? 0 : output.capacity());
    }

    @Override
    public void channelRead(ChannelHandlerContext unused, Object message) {
        var bytes = (ByteBuf) message;
        receivedBytes += bytes.readableBytes();
        buffers.onReceived(bytes.readableBytes(), System.nanoTime());
        reader.append(bytes);
        bytes.release();
        onChange.run();
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext unused, Object event) {
        if (event instanceof ChannelInputShutdownEvent) {
            inputEnded = true;
            onChange.run();
        }
    }

    /** Closes the socket, but keeps the input that has already been read, which may contain a complete response. */
    @Override
    public void exceptionCaught(ChannelHandlerContext unused, Throwable cause) {
        broken = true;
        reset = true;
        inputEnded = true;
        var _ = socket.close();
        onChange.run();
    }
}
