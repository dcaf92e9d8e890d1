package io.incumbent.webhook.intake.source;

import java.time.Duration;
import java.util.Optional;

/**
 * Describes whether a provider retries, and how a retry is recognized.
 *
 * @param retries whether the provider retries rejected requests
 * @param bodyMayDiffer whether a retry can have a different body than the first attempt. Only then is a request with a
 *     known event ID and a different body a duplicate.
 * @param bodyWindow how long an identical body without an ID counts as a duplicate, or empty for the default
 * @param resends the schedule of a provider that resends a failed request too briefly to count as retrying
 */
public record RetryBehavior(
        boolean retries, boolean bodyMayDiffer, Optional<Duration> bodyWindow, Optional<Resends> resends) {

    /** After a server error, the provider resends the request up to {@code count} times at a fixed interval. */
    public record Resends(int count, Duration interval) {}
}
