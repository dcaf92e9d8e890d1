package io.incumbent.webhook.transfer;

import io.incumbent.platform.database.locks.BodyTransfer;
import java.time.Duration;
import org.apache.commons.lang3.compare.ComparableUtils;

/**
 * Estimates how many bytes one direction of the link carries well within the time limit of a fenced transaction. The
 * estimate starts at its maximum, where it restricts nothing, and changes only after a transfer has been too slow. This
 * class is thread-safe.
 */
public final class TransferSize {

    /** Anything larger is a {@link BodyTransfer} on every link. */
    public static final int FULL = BodyTransfer.LARGE_BYTES;

    /** About the size of the statements themselves, so smaller parts would gain nothing. */
    public static final int MIN = 4 * 1024;

    /** The size shrinks by this factor after a timeout, and grows by at most this factor after a success. */
    static final int STEP = 4;

    private static final Duration MAX_TARGET = Duration.ofSeconds(1);

    /** More than any batch of webhooks. */
    private static final int MAX_UPLOAD = 256 * 1024 * 1024;

    /** An upload that takes longer leaves almost no time to respond to its senders. */
    private static final Duration SLOW_UPLOAD = Duration.ofSeconds(2);

    private final Duration target;
    private final Duration slowTime;
    private final int maxBytes;
    private volatile int bytes;

    /** Creates the size of downloads, whose maximum is {@link #FULL}. */
    public TransferSize(Duration fenceLimit) {
        this(fenceLimit, FULL, target(fenceLimit).multipliedBy(STEP));
    }

    private TransferSize(Duration fenceLimit, int maxBytes, Duration slowTime) {
        this.target = target(fenceLimit);
        this.slowTime = slowTime;
        this.maxBytes = maxBytes;
        this.bytes = maxBytes;
    }

    /** Creates the size of uploads. It can exceed {@link #FULL}, because a large body can be slow on a faster link. */
    public static TransferSize ofUploads(Duration fenceLimit) {
        return new TransferSize(fenceLimit, MAX_UPLOAD, SLOW_UPLOAD);
    }

    private static Duration target(Duration fenceLimit) {
        return ComparableUtils.min(fenceLimit.dividedBy(2), MAX_TARGET);
    }

    public int bytes() {
        return bytes;
    }

    /** Records that a transfer of up to the given size has run out of time, and returns the size for its parts. */
    public synchronized int recordTimeout(long attemptedBytes) {
        bytes = Math.clamp(Math.min(attemptedBytes, FULL) / STEP, MIN, bytes);
        return bytes;
    }

    /**
     * Adjusts the size to the rate of a successful transfer. That rate includes latency and the server's work, so a low
     * one shrinks the size only if the transfer took far too long. This happens if the response waits in the socket
     * buffers after the commit, while the claims in it are expiring. A small transfer never grows the size,
     * because a rate limiter may let it pass as a burst.
     */
    public void recordSuccess(long transferredBytes, Duration elapsed) {
        boolean tooSlow = transferredBytes > MIN && elapsed.compareTo(slowTime) > 0;
        if (tooSlow || (bytes < maxBytes && transferredBytes >= bytes / 2)) {
            adjust((long) ((double) transferredBytes * target.toNanos() / Math.max(1, elapsed.toNanos())), tooSlow);
        }
    }

    private synchronized void adjust(long bytesWithinTarget, boolean tooSlow) {
        bytes = tooSlow
                ? Math.clamp(bytesWithinTarget, MIN, bytes)
                : Math.clamp(bytesWithinTarget, bytes, Math.min(maxBytes, bytes * STEP));
    }
}
