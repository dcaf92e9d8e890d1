package io.incumbent.webhook.intake.source;

import java.time.Duration;
import java.util.Optional;

/**
 * Describes whether a provider retries, and how a retry is recognized.
 *
 * @param retries whether the provider is known to retry every rejected request
 * @param bodyMayDiffer whether a request with a known event ID is a duplicate even if its body differs
 * @param retryIsNewSignal whether a retry cannot be recognized, because the provider changes the body
 * @param bodyWindow how long an identical body without an ID counts as a duplicate, or empty for the default
 * @param resends when a failed request may be sent again, or empty if the provider documents that it never does so
 * @param requestIdHeader the header in which the provider gives each attempt a new ID
 */
public record RetryBehavior(
        boolean retries,
        boolean bodyMayDiffer,
        boolean retryIsNewSignal,
        Optional<Duration> bodyWindow,
        Optional<Resends> resends,
        Optional<String> requestIdHeader) {

    /** A sender that does not use a configured source follows Incumbent's API, which tells it to retry. */
    public static final RetryBehavior OF_API_CLIENT =
            new RetryBehavior(true, false, false, Optional.empty(), Optional.of(Resends.UNKNOWN), Optional.empty());
}
