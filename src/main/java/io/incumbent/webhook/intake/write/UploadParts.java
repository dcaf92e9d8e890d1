package io.incumbent.webhook.intake.write;

import io.incumbent.platform.logging.Log;
import io.incumbent.platform.logging.LogMessage;
import io.incumbent.platform.logging.LogRateLimiter;
import io.incumbent.platform.time.Ticker;
import io.incumbent.webhook.intake.IntakeResult;
import io.incumbent.webhook.transfer.TransferSize;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Predicate;

/**
 * Divides a batch into parts that the link carries in time, and stores them in order. A single signal that is too large
 * for a part is stored as an upload by {@link SeparateBodies}. {@link WaitingResends} go before each part. Every
 * attempt uses the same signal ID and idempotency key, so a write with an unknown outcome is safe to repeat.
 */
final class UploadParts {

    private static final Log LOG = Log.of(SignalWriter.class);

    private final TransferSize size;
    private final WaitingResends resends;
    private final LogRateLimiter logLimit;
    private final Predicate<List<PendingSignal>> store;

    /** Concurrent uploads would only slow each other and the election's renewals down. */
    private final Lock link = new ReentrantLock(/* fair= */ true);

    /** @param store stores one part, and returns false if the database was unavailable */
    UploadParts(TransferSize size, WaitingResends resends, Ticker ticker, Predicate<List<PendingSignal>> store) {
        this.size = size;
        this.resends = resends;
        this.logLimit = new LogRateLimiter(Duration.ofMinutes(1), ticker::nanos);
        this.store = store;
    }

    /** Stores the batch, which is a single part unless the link has been too slow. */
    void store(List<PendingSignal> batch) {
        long bytes = bytes(batch);
        if (bytes > size.bytes()) {
            var _ = storeAlone(batch, Integer.MAX_VALUE);
        } else if (bytes > TransferSize.MIN
                && batch.stream().anyMatch(pending -> pending.completion().isDone())) {
            // The link carries each batch in time, but not the backlog, which resends would keep up forever.
            var _ = storeInParts(batch, Integer.MAX_VALUE);
        } else {
            var _ = store.test(batch);
        }
    }

    void recordSuccess(List<PendingSignal> part, Duration elapsed) {
        if (!isUpload(part)) { // An upload has measured each part of its body.
            size.recordSuccess(bytes(part), elapsed);
        }
    }

    /** Returns whether a part that has run out of time can be made smaller, or be given more time. */
    static boolean canRepeat(List<PendingSignal> part) {
        return bytes(part) > TransferSize.MIN && !isUpload(part);
    }

    /** Repeats a part that has run out of time. Returns false if the database was unavailable. */
    boolean repeat(List<PendingSignal> part) {
        long bytes = bytes(part);
        if (logLimit.shouldLog("timeout")) {
            LOG.warn(LogMessage.of("storing signals timed out; retrying in smaller parts in case the link is slow")
                    .with("signals", part.size())
                    .with("bytes", bytes));
        }
        return storeAlone(part, size.recordTimeout(bytes));
    }

    /** Records the timeout of a part that cannot be repeated, so that the next upload sends less at a time. */
    void recordFinalTimeout(List<PendingSignal> part) {
        if (isUpload(part)) {
            var _ = size.recordTimeout(size.bytes());
        }
    }

    private boolean storeAlone(List<PendingSignal> batch, int maxBytes) {
        link.lock();
        try {
            return storeInParts(batch, maxBytes);
        } finally {
            link.unlock();
        }
    }

    private boolean storeInParts(List<PendingSignal> batch, int maxBytes) {
        var search = resends.newSearch();
        var rest = search.completeResends(batch);
        while (!rest.isEmpty()) {
            var part = firstPart(rest, Math.min(maxBytes, size.bytes()));
            rest = rest.subList(part.size(), rest.size());
            if (!store.test(part)) {
                // These signals must not overtake the part that has failed.
                rest.forEach(pending -> pending.completion().complete(new IntakeResult.Unavailable()));
                return false;
            }
            search.recordStored(part);
            rest = search.completeResends(rest);
        }
        return true;
    }

    private static List<PendingSignal> firstPart(List<PendingSignal> batch, int maxBytes) {
        int count = 0;
        long total = 0;
        for (var pending : batch) {
            total += bytes(pending);
            if (total > maxBytes) {
                break;
            }
            count++;
        }
        return count > 0 ? batch.subList(0, count) : List.of(batch.getFirst().asUpload());
    }

    private static boolean isUpload(List<PendingSignal> part) {
        return part.getFirst().row().upload();
    }

    private static long bytes(List<PendingSignal> part) {
        long total = 0;
        for (var pending : part) {
            total += bytes(pending);
        }
        return total;
    }

    private static int bytes(PendingSignal pending) {
        return pending.sizeWithoutBody() + pending.bodySize();
    }
}
