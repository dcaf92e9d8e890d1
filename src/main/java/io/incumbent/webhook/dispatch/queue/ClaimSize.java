package io.incumbent.webhook.dispatch.queue;

import io.incumbent.webhook.transfer.TransferSize;
import java.util.List;

/**
 * Applies the current {@link TransferSize} to one claim. At the full size, it changes nothing.
 *
 * @param bytes the value of {@link TransferSize#bytes} when the claim began
 */
record ClaimSize(int bytes) {

    /** The statement sums only the bodies. To also limit their headers, each signal counts as at least this much. */
    private static final int SIGNAL_BYTES = TransferSize.MIN;

    /** A part of a body has a far longer time limit than a claim, and PostgreSQL decompresses all that precedes it. */
    private static final int CLAIMS_PER_BODY_PART = 16;

    boolean isReduced() {
        return bytes < TransferSize.FULL;
    }

    ClaimRequest limit(ClaimRequest request) {
        return isReduced() ? request.atMost(bytes / SIGNAL_BYTES) : request;
    }

    SizeLimit limit(SizeLimit memoryLimit) {
        if (!isReduced()) {
            return memoryLimit;
        }
        return switch (memoryLimit) {
            case SizeLimit.InOrder(int max) -> new SizeLimit.InOrder(Math.min(max, bytes));
            case SizeLimit.SkipLarger(int max) -> new SizeLimit.SkipLarger(Math.min(max, bytes));
            case SizeLimit.SingleBody(int size, boolean _) -> new SizeLimit.SingleBody(size, size <= bytes);
        };
    }

    int bodyPartBytes() {
        return bytes * CLAIMS_PER_BODY_PART;
    }

    /** Returns how much the signals count as, when the rate of their transfer is measured. */
    static long of(List<ClaimedSignal> signals) {
        long total = 0;
        for (var signal : signals) {
            int headers = signal.headers().map(stored -> stored.text().length()).orElse(0);
            total += Math.max(SIGNAL_BYTES, signal.body().bytes().length + headers);
        }
        return total;
    }
}
