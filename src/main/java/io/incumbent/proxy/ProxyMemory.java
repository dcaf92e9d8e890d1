package io.incumbent.proxy;

import io.netty.channel.DefaultMaxMessagesRecvByteBufAllocator;

/** Counts the memory that all connections hold, and tells Netty how much to read from one of them at a time. */
final class ProxyMemory extends DefaultMaxMessagesRecvByteBufAllocator {

    // Buffers grow in powers of two, and these sizes leave room for the framing of a chunk.
    private static final int SMALL_READ = 4000;
    private static final int LARGE_READ = 16_000;

    private final long limit;
    private final SocketBuffers socketBuffers;
    private long used;

    ProxyMemory(Limits limits) {
        super(/* maxMessagesPerRead= */ 1);
        this.limit = limits.memoryBytes();
        this.socketBuffers = new SocketBuffers(limits);
    }

    SocketBuffers socketBuffers() {
        return socketBuffers;
    }

    void add(long bytes) {
        used += bytes;
    }

    /** Returns how many bytes of a waiting request to buffer. A disconnect is seen only once all data has been read. */
    int readAhead() {
        return isPlentiful() ? 2 * LARGE_READ : SMALL_READ;
    }

    /** Returns whether a new request of this size could evict an accepted one. Small requests are exempt. */
    boolean isTooLowFor(long bytes) {
        return used > limit / 4 * 3 && bytes > 2 * SMALL_READ;
    }

    boolean isHalfFull() {
        return used > limit / 2;
    }

    boolean isExceeded() {
        return used > limit;
    }

    /** Returns whether large reads are allowed. Small reads fit the limit even if all requests stall both ways. */
    private boolean isPlentiful() {
        return used < limit / 8;
    }

    @Override
    public ExtendedHandle newHandle() {
        return new MaxMessageHandle() {
            @Override
            public int guess() {
                return isPlentiful() ? LARGE_READ : SMALL_READ;
            }
        };
    }
}
