package io.incumbent.proxy;

import io.netty.channel.Channel;
import io.netty.channel.ChannelOption;
import io.netty.channel.socket.SocketChannel;

/**
 * Sizes the kernel's socket buffers if they count toward a memory limit. By default, each grows to several megabytes,
 * so a few dozen stalled downloads would starve the process until it loses its term.
 *
 * <p>An eighth of the limit is divided equally among all possible buffers. Another sixteenth forms two pools, from
 * which each socket gets a fraction of the remainder. Linux allocates twice the size that is requested, and in the
 * worst case charges about twice that again for small buffers.
 */
final class SocketBuffers {

    private static final int BUFFERS_PER_REQUEST = 4;
    private static final int MIN_BYTES = 4096;
    private static final int MAX_BYTES = 4 * 1024 * 1024;

    private final boolean limited;
    private final int baseBytes;
    private final Pool receivePool;
    private final Pool sendPool;

    private static final class Pool {

        private final int divisor;
        private long free;

        Pool(long bytes, int divisor) {
            this.free = bytes;
            this.divisor = divisor;
        }

        int nextShare() {
            return Math.clamp(free / divisor, 0, MAX_BYTES);
        }

        int lendTo(Channel socket) {
            int share = nextShare();
            free -= share;
            var _ = socket.closeFuture().addListener(_ -> free += share);
            return share;
        }
    }

    SocketBuffers(Limits limits) {
        long total = limits.containerBytes().orElse(0) / 2;
        this.limited = limits.containerBytes().isPresent();
        this.baseBytes = Math.clamp(total / 8 / BUFFERS_PER_REQUEST / limits.requests(), MIN_BYTES, MAX_BYTES);
        this.receivePool = new Pool(total / 32, 64);
        this.sendPool = new Pool(total / 32, 16);
    }

    /** The handshake determines the largest receive window, and it happens before a connection is accepted. */
    void configureListener(Channel listener) {
        if (limited && listener.isOpen()) {
            listener.config().setOption(ChannelOption.SO_RCVBUF, baseBytes + receivePool.nextShare());
        }
    }

    void configure(SocketChannel socket) {
        if (limited) {
            socket.config()
                    .setReceiveBufferSize(baseBytes + receivePool.lendTo(socket))
                    .setSendBufferSize(baseBytes);
        }
    }

    /** Call this when the send buffer is full for the first time. Most sockets never need a larger one. */
    void enlargeSendBuffer(SocketChannel socket) {
        if (limited) {
            socket.config().setSendBufferSize(baseBytes + sendPool.lendTo(socket));
        }
    }
}
