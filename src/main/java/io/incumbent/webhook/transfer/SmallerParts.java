package io.incumbent.webhook.transfer;

import io.incumbent.platform.database.driver.TransferTimeoutException;
import io.incumbent.platform.time.Ticker;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import org.apache.commons.lang3.function.FailableConsumer;

/** Writes a batch of small items, which needs no {@link TransferSize} because it is rarely too large for the link. */
public final class SmallerParts {

    private SmallerParts() {}

    /** Returns how many items to write at once after the given number has run out of time. */
    public static int sizeAfterTimeout(int count) {
        return Math.max(1, count / TransferSize.STEP);
    }

    /**
     * Writes all items at once, or in smaller parts if that runs out of time. Stops at any other failure.
     *
     * @param write a write that is safe to repeat, even if it has committed
     */
    public static <T> void write(List<T> items, Ticker ticker, FailableConsumer<List<T>, SQLException> write)
            throws SQLException {
        int partSize = items.size();
        for (int from = 0; from < items.size(); ) {
            var part = items.subList(from, Math.min(items.size(), from + partSize));
            long start = ticker.nanos();
            try {
                write.accept(part);
                from += part.size();
            } catch (SQLException e) {
                var error = TransferTimeoutException.classify(e, Duration.ofNanos(ticker.nanos() - start));
                if (part.size() == 1 || !(error instanceof TransferTimeoutException)) {
                    throw error;
                }
                partSize = sizeAfterTimeout(part.size());
            }
        }
    }
}
