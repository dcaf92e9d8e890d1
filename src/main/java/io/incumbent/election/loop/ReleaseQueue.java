package io.incumbent.election.loop;

import io.incumbent.election.Bid;
import io.incumbent.platform.time.Deadline;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.concurrent.Callable;

/** The releases that one store has not confirmed, and when to retry the oldest. This class is not thread-safe. */
final class ReleaseQueue {

    /**
     * The delay before each retry, which starts over whenever the store does not confirm a release. It equals the
     * shortest backoff between bids, so retries add no load while new bids keep ending in unconfirmed releases.
     */
    static final Duration RETRY_DELAY = Duration.ofMillis(600);

    /** @param giveUpAt empty if the release is retried until it is confirmed */
    record Release(Bid bid, Callable<?> call, Optional<Deadline> giveUpAt) {}

    private final SequencedMap<Bid, Release> unconfirmed = new LinkedHashMap<>();
    private Optional<Deadline> retryAt = Optional.empty();

    int size() {
        return unconfirmed.size();
    }

    Optional<Deadline> retryAt() {
        return retryAt;
    }

    void add(Release release) {
        unconfirmed.putIfAbsent(release.bid(), release);
    }

    /** Returns the oldest release if a retry is due. The others wait, because they would fail for the same reason. */
    Optional<Release> takeDue(long now) {
        if (!Deadline.isDue(retryAt, now)) {
            return Optional.empty();
        }
        retryAt = Optional.empty();
        unconfirmed.values().removeIf(release -> Deadline.isDue(release.giveUpAt(), now));
        return unconfirmed.values().stream().findFirst();
    }

    void onAttempted(Release release, boolean confirmed, boolean isRetry, long now) {
        if (confirmed) {
            unconfirmed.remove(release.bid());
        }
        if (unconfirmed.isEmpty()) {
            retryAt = Optional.empty();
        } else if (isRetry || !confirmed) { // Even after a confirmed retry, the next oldest release needs its retry.
            retryAt = Optional.of(Deadline.after(RETRY_DELAY, now));
        }
    }
}
