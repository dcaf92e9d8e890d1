package io.incumbent.proxy;

import io.netty.channel.ChannelOption;
import io.netty.channel.nio.AbstractNioChannel;
import io.netty.channel.socket.SocketChannel;
import java.io.IOException;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.time.Duration;
import java.util.LinkedHashSet;

/**
 * Lends kernel memory to either the receive or the send buffers of sockets. A loan enlarges a buffer beyond its base
 * size. Each loan is a fraction of what is left, so the pool cannot be overdrawn. Once more than a quarter of the pool
 * is lent, it takes back the loans that have been unused the longest.
 */
final class BufferPool {

    enum Direction {
        RECEIVE,
        SEND
    }

    static final int MAX_BYTES = 4 * 1024 * 1024;

    /** Longer than most response times and round trips, so that a socket keeps its loan during an exchange. */
    static final Duration IDLE_TIME = Duration.ofSeconds(2);

    /** A smaller loan, or a smaller increase, is not worth the system calls. */
    private static final int MIN_STEP_BYTES = 1024;

    private final Direction direction;
    private final int baseBytes;
    private final int divisor;
    private final long reclaimBelowBytes;

    /** Ordered by the time at which they become idle. */
    private final LinkedHashSet<Loan> loans = new LinkedHashSet<>();

    private long freeBytes;

    /**
     * @param baseBytes the size of a buffer without a loan
     * @param divisor each loan is the free memory divided by this number
     */
    BufferPool(Direction direction, int baseBytes, long poolBytes, int divisor) {
        this.direction = direction;
        this.baseBytes = baseBytes;
        this.divisor = divisor;
        this.reclaimBelowBytes = poolBytes / 4 * 3;
        this.freeBytes = poolBytes;
    }

    /** Returns the size of the next new loan. */
    int nextShare() {
        return shareOf(freeBytes);
    }

    private int shareOf(long bytes) {
        return Math.clamp(bytes / divisor, 0, MAX_BYTES);
    }

    /** Returns an empty loan, which ends when the socket is closed. Its first renewal sizes the buffer. */
    Loan open(SocketChannel socket) {
        var loan = new Loan(socket);
        var _ = socket.closeFuture().addListener(_ -> loan.repay());
        return loan;
    }

    /** Takes back idle loans while too much is lent. */
    void reclaim(long now) {
        while (freeBytes < reclaimBelowBytes && !loans.isEmpty() && now - loans.getFirst().idleAt >= 0) {
            var loan = loans.getFirst();
            loan.resize(/* extraBytes= */ 0);
            if (loan.queuedDataFits()) {
                loan.repay();
            } else {
                loan.extend(now); // Shrinking the buffer has not freed its queued data, so check again later.
            }
        }
    }

    final class Loan {

        private final SocketChannel socket;
        private int loanBytes; // The amount that the pool has lent.
        private int retainedBytes; // See retain().
        private int bufferBytes; // The size that was last set on the socket.
        private long idleAt;

        private Loan(SocketChannel socket) {
            this.socket = socket;
        }

        /** Marks the loan as in use, increases it if the pool and the limit allow, and returns its size. */
        int renew(int limit, long now) {
            int share = Math.min(shareOf(freeBytes + loanBytes), limit);
            if (share - loanBytes >= MIN_STEP_BYTES && socket.isOpen()) {
                freeBytes -= share - loanBytes;
                loanBytes = share;
            }
            if (loanBytes > 0) {
                extend(now);
            }
            resize(loanBytes);
            return loanBytes;
        }

        /** Keeps the buffer this much above its base size even without a loan. The caller accounts for that memory. */
        void retain(int retained) {
            retainedBytes = retained;
        }

        /** Makes this the first loan to be taken back. */
        void expire(long now) {
            if (loanBytes > 0) {
                idleAt = now;
                loans.addFirst(this);
            }
        }

        private void extend(long now) {
            idleAt = now + IDLE_TIME.toNanos();
            loans.addLast(this);
        }

        private void repay() {
            loans.remove(this);
            freeBytes += loanBytes;
            loanBytes = 0;
        }

        private void resize(int extraBytes) {
            int size = baseBytes + Math.max(extraBytes, retainedBytes);
            if (size != bufferBytes && socket.isOpen()) {
                bufferBytes = size;
                var option = direction == Direction.RECEIVE ? ChannelOption.SO_RCVBUF : ChannelOption.SO_SNDBUF;
                socket.config().setOption(option, size);
            }
        }

        /**
         * Returns whether the queued data is known to fit the buffer. A receive queue must be empty. Java cannot query
         * the length of a send queue, but a socket that has not been shut down is writable only if its queue fits.
         */
        private boolean queuedDataFits() {
            try {
                return switch (direction) {
                    case RECEIVE -> !isReady(SelectionKey.OP_READ);
                    case SEND -> !socket.isOutputShutdown() && isReady(SelectionKey.OP_WRITE);
                };
            } catch (IOException _) { // The process may have run out of file descriptors.
                return false;
            }
        }

        private boolean isReady(int operation) throws IOException {
            try (var selector = Selector.open()) {
                ((AbstractNioChannel) socket).unsafe().ch().register(selector, operation);
                return selector.selectNow() > 0;
            }
        }
    }
}
