package io.incumbent.webhook.intake.source;

import java.time.Duration;

/** When a sender resends a request that has not received a success response. */
public sealed interface Resends {

    /** What is assumed about a sender that documents nothing. */
    Resends UNKNOWN = new Unscheduled(Duration.ofMinutes(5));

    /** Returns for how long a resend is expected. */
    Duration period();

    /** The sender may resend a request at any time within the period. */
    record Unscheduled(Duration period) implements Resends {}

    /** After a server error, the provider resends the request up to {@code count} times at a fixed interval. */
    record Scheduled(int count, Duration interval) implements Resends {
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
        @Override
        public Duration period() {
            return maxGap().multipliedBy(count).plus(LATE_TOLERANCE);
        }
    }
}
