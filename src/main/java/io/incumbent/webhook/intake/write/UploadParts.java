package io.incumbent.webhook.intake.write;

import io.incumbent.platform.logging.Log;
import io.incumbent.platform.logging.LogMessage;
import io.incumbent.platform.logging.LogRateLimiter;
import io.incumbent.platform.time.Ticker;
import io.incumbent.webhook.intake.IntakeResult;
import io.incumbent.webhook.intake.row.SignalRow;
import io.incumbent.webhook.transfer.TransferSize;
import java.time.Duration;
import java.util.List;
import java.util.function.Predicate;

/**
 * Divides a batch into parts that the link carries in time, and stores them in order. A single signal that is too large
 * for a part is stored as an upload, which has a longer time limit. Every attempt uses the same signal ID and
 * idempotency key, so a write with an unknown outcome is safe to repeat.
 */
final class UploadParts {

    private static final Log LOG = Log.of(SignalWriter.class);

    /** The approximate size of a signal's ID, key, digest and other short columns. */
    private static final int ROW_BYTES = 256;

    private final TransferSize size;
    private final LogRateLimiter logLimit;
    private final Predicate<List<PendingSignal>> store;

    /** @param store stores one part, and returns false if the database was unavailable */
    UploadParts(Duration fenceLimit, Ticker ticker, Predicate<List<PendingSignal>> store) {
        this.size = new TransferSize(fenceLimit);
        this.logLimit = new LogRateLimiter(Duration.ofMinutes(1), ticker::nanos);
        this.store = store;
    }

    /** Stores the batch, which is a single part unless the link has been too slow. */
    void store(List<PendingSignal> batch) {
        int limit = size.bytes();
        var _ = limit == TransferSize.FULL ? store.test(batch) : storeInParts(batch, limit);
    }

    void recordSuccess(List<PendingSignal> part, Duration elapsed) {
        size.recordSuccess(bytes(part), elapsed);
    }

    /** Returns whether a part that has run out of time can be made smaller, or be given more time. */
    static boolean canRepeat(List<PendingSignal> part) {
        return bytes(part) > TransferSize.MIN
                && (part.size() > 1
                        || !SignalRow.areLarge(List.of(part.getFirst().row())));
    }

    /** Repeats a part that has run out of time. Returns false if the database was unavailable. */
    boolean repeat(List<PendingSignal> part) {
        long bytes = bytes(part);
        if (logLimit.shouldLog("timeout")) {
            LOG.warn(LogMessage.of("storing signals timed out; retrying in smaller parts in case the link is slow")
                    .with("signals", part.size())
                    .with("bytes", bytes));
        }
        return storeInParts(part, size.recordTimeout(bytes));
    }

    private boolean storeInParts(List<PendingSignal> batch, int maxBytes) {
        for (var rest = batch; !rest.isEmpty(); ) {
            var part = firstPart(rest, Math.min(maxBytes, size.bytes()));
            rest = rest.subList(part.size(), rest.size());
            if (!store.test(part)) {
                // These signals must not overtake the part that has failed.
                rest.forEach(pending -> pending.completion().complete(new IntakeResult.Unavailable()));
                return false;
            }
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
        var first = batch.getFirst();
        return count > 0
                ? batch.subList(0, count)
                : List.of(new PendingSignal(first.row().asUpload(), first.completion(), first.adapted()));
    }

    private static long bytes(List<PendingSignal> part) {
        long total = 0;
        for (var pending : part) {
            total += bytes(pending);
        }
        return total;
    }

    private static int bytes(PendingSignal pending) {
        var headers = pending.row().signal().headers();
        return ROW_BYTES
                + pending.bodySize()
                + headers.map(stored -> stored.text().length()).orElse(0);
    }
}
