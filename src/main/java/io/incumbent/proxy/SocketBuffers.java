package io.incumbent.proxy;

import io.incumbent.proxy.BufferPool.Direction;
import io.netty.channel.Channel;
import io.netty.channel.ChannelOption;
import io.netty.channel.socket.SocketChannel;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Sizes the kernel's socket buffers if they count toward a memory limit. By default, each grows to several megabytes,
 * so a few dozen stalled downloads would starve the process until it loses its term.
 *
 * <p>An eighth of the limit is divided equally among all possible buffers, which gives their base size. Another
 * sixteenth forms two {@link BufferPool}s, from which an active socket gets a <em>loan</em> to enlarge a buffer. Linux
 * allocates twice the size that is requested, and in the worst case charges about twice that again for small buffers.
 *
 * <p>TCP cannot take back a window that it has advertised. If a receive buffer shrank to the base size, Linux would
 * still accept one packet of any size, and drop the rest, which delays the sender by 200 ms. A socket therefore keeps
 * room for its window, up to the size of a packet, until it is closed. That room comes from a reserve of a twelfth of
 * the limit, so a receive loan needs both the pool and the reserve.
 */
final class SocketBuffers {

    private static final int BUFFERS_PER_REQUEST = 4; // Two sockets, each with a send and a receive buffer.
    private static final int MIN_BYTES = 4096;

    /** The largest packet with segmentation offload, and on loopback. */
    private static final int MAX_PACKET_BYTES = 64 * 1024;

    /** A socket gets at most this fraction of the remaining reserve at a time, so that windows shrink gradually. */
    private static final int RESERVE_DIVISOR = 16;

    /** A socket is busy if it receives a base buffer of data within this time. Heartbeats alone stay below that. */
    private static final Duration BUSY_INTERVAL = Duration.ofSeconds(1);

    private final boolean limited;
    private final int baseBytes;
    private final BufferPool receivePool;
    private final BufferPool sendPool;
    private final long reserveBytes;
    private long freeReserveBytes;

    SocketBuffers(Limits limits) {
        long limitBytes = limits.containerBytes().orElse(0);
        long requestable = limitBytes / 2; // Linux doubles every size that is requested.
        long equalShare = requestable / 8 / BUFFERS_PER_REQUEST / limits.requests();
        long poolBytes = requestable / 16 / 2;
        this.limited = limits.containerBytes().isPresent();
        this.baseBytes = Math.clamp(equalShare, MIN_BYTES, BufferPool.MAX_BYTES);
        this.receivePool = new BufferPool(Direction.RECEIVE, baseBytes, poolBytes, /* divisor= */ 64);
        this.sendPool = new BufferPool(Direction.SEND, baseBytes, poolBytes, /* divisor= */ 16);
        this.reserveBytes = limitBytes / 12;
        this.freeReserveBytes = reserveBytes;
    }

    /** Sizes the listener, because the TCP handshake fixes the largest receive window before a socket is accepted. */
    void configureListener(Channel listener) {
        if (limited && listener.isOpen()) {
            int share = Math.min(receivePool.nextShare(), receiveLimit(/* reservedBytes= */ 0));
            listener.config().setOption(ChannelOption.SO_RCVBUF, baseBytes + share);
        }
    }

    /** Sizes the send buffer. To size the receive buffer, call {@code expectInput} or {@code expectWebSocket} next. */
    Usage configure(SocketChannel socket) {
        if (limited) {
            socket.config().setSendBufferSize(baseBytes);
        }
        return new Usage(socket);
    }

    /** Takes back the loans of idle sockets, as far as the pools need them. */
    void reclaim(long now) {
        receivePool.reclaim(now);
        sendPool.reclaim(now);
    }

    /**
     * Returns the largest receive loan for a socket that already holds this much of the reserve. The reserve must cover
     * a loan only up to one packet, so there is no limit once the socket can reserve that much.
     */
    private int receiveLimit(int reservedBytes) {
        long available = reservedBytes + freeReserveBytes / RESERVE_DIVISOR;
        return available >= MAX_PACKET_BYTES ? Integer.MAX_VALUE : (int) available;
    }

    /** Adapts the buffers of one socket to its traffic. */
    final class Usage {

        private final BufferPool.@Nullable Loan receive;
        private final BufferPool.@Nullable Loan send;
        private int reservedBytes;
        private long recentBytes;
        private long countedSince;

        private Usage(SocketChannel socket) {
            this.receive = limited ? receivePool.open(socket) : null;
            this.send = limited ? sendPool.open(socket) : null;
            var _ = socket.closeFuture().addListener(_ -> freeReserveBytes += reservedBytes);
        }

        /** Enlarges the receive buffer. Call this for a new connection, and for each request, whose size is unknown. */
        void expectInput(long now) {
            if (receive != null) {
                int loan = receive.renew(receiveLimit(reservedBytes), now);
                int increase = Math.max(0, Math.min(loan, MAX_PACKET_BYTES) - reservedBytes);
                reservedBytes += increase;
                freeReserveBytes -= increase;
                receive.retain(reservedBytes / 2); // Linux doubles this.
            }
        }

        /** Most WebSockets are idle, so the socket to the next hop gets a loan only if most of the reserve is free. */
        void expectWebSocket(long now) {
            if (freeReserveBytes > reserveBytes / 4 * 3) {
                expectInput(now);
            } else if (receive != null) {
                var _ = receive.renew(/* limit= */ 0, now); // Sizes the buffer without increasing the loan.
            }
        }

        /** Renews the receive loan whenever the socket has proved to be busy; see {@link #BUSY_INTERVAL}. */
        void onReceived(int bytes, long now) {
            if (recentBytes == 0 || now - countedSince > BUSY_INTERVAL.toNanos()) {
                recentBytes = 0;
                countedSince = now;
            }
            recentBytes += bytes;
            if (recentBytes >= baseBytes) {
                recentBytes = 0;
                expectInput(now);
            }
        }

        /** Call this whenever the send buffer is full. Most sockets never need a larger one. */
        void onSendBlocked(long now) {
            if (send != null) {
                var _ = send.renew(Integer.MAX_VALUE, now);
            }
        }

        /** Offers the receive loan to other sockets without waiting for the idle time. */
        void expectSilence(long now) {
            if (receive != null) {
                receive.expire(now);
            }
        }
    }
}
