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
 * @param resends the schedule of a provider that resends a failed request, but gives up so soon that it does not count
 *     as a provider that retries
 */
public record RetryBehavior(
        boolean retries, boolean bodyMayDiffer, Optional<Duration> bodyWindow, Optional<Resends> resends) {

    /** After a server error, the provider resends the request up to {@code count} times at a fixed interval. */
    public record Resends(int count, Duration interval) {
        /** How long the provider waits for a response. The interval counts from the response. */
        private static final Duration RESPONSE_TIMEOUT = Duration.ofSeconds(3);

        /** Allows for a resend that appears to be early because an instance read the previous request late. */
        private static final Duration EARLY_TOLERANCE = Duration.ofSeconds(1);

        /** Allows for delays at the provider and in the network. */
        private static final Duration LATE_TOLERANCE = Duration.ofSeconds(2);

        /** Returns the shortest time between two requests for one event. */
        public Duration minGap() {
            return interval.minus(EARLY_TOLERANCE);
        }

        /** Returns the longest time between two consecutive requests for one event, if the provider is on time. */
        public Duration maxGap() {
            return interval.plus(RESPONSE_TIMEOUT);
        }

        /** Returns the longest time between two consecutive requests for one event, if the provider is late. */
        public Duration lateGap() {
            return maxGap().plus(LATE_TOLERANCE);
        }

        /** Returns how long resends are expected after an event's first request, even if some are missing. */
        public Duration maxSpan() {
            return maxGap().multipliedBy(count).plus(LATE_TOLERANCE);
        }
    }
}
