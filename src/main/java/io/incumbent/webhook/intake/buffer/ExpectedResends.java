package io.incumbent.webhook.intake.buffer;

import io.incumbent.platform.time.Deadline;
import io.incumbent.webhook.intake.source.RetryBehavior.Resends;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;

/**
 * Recognizes the resends of a provider that repeats a request a few times after HTTP 503 and sends no event ID. Without
 * this class, one buffered TradingView alert would become up to four orders.
 *
 * <p>Each error response accounts for exactly one identical request at the provider's interval, so separate events with
 * identical bodies stay separate.
 *
 * @param <T> a reference to the original webhook
 */
public final class ExpectedResends<T> {

    /** Allows for a previous request that was delayed in the network. */
    private static final Duration EARLY_TOLERANCE = Duration.ofSeconds(1);

    /** Allows for the response time of the previous request, and for delays at the provider. */
    private static final Duration LATE_TOLERANCE = Duration.ofSeconds(5);

    /** Bounds the memory and the time of a lookup. */
    private static final int MAX_EXPECTATIONS = 4096;

    /** A resend of a webhook. The first resend has the number 1. */
    public record Resend<T>(T original, int number) {

        public Resend<T> next() {
            return new Resend<>(original, number + 1);
        }
    }

    private record Expectation<T>(String fingerprint, Resend<T> resend, Deadline from, Deadline until) {}

    private final Resends schedule;
    private final Deque<Expectation<T>> expectations = new ArrayDeque<>();

    public ExpectedResends(Resends schedule) {
        this.schedule = schedule;
    }

    /** Expects a resend of the failed request that arrived at the given time, unless the provider has given up. */
    public synchronized void expect(String fingerprint, Resend<T> resend, long arrivalNanos) {
        if (resend.number() > schedule.count()) {
            return;
        }
        if (expectations.size() == MAX_EXPECTATIONS) {
            expectations.removeFirst();
        }
        expectations.add(new Expectation<>(
                fingerprint,
                resend,
                Deadline.after(schedule.interval().minus(EARLY_TOLERANCE), arrivalNanos),
                Deadline.after(schedule.interval().plus(LATE_TOLERANCE), arrivalNanos)));
    }

    /** Removes and returns the oldest expected resend that matches a request. */
    public synchronized Optional<Resend<T>> match(String fingerprint, long arrivalNanos) {
        expectations.removeIf(expectation -> expectation.until().hasPassed(arrivalNanos));
        var match = expectations.stream()
                .filter(expectation -> expectation.from().hasPassed(arrivalNanos)
                        && expectation.fingerprint().equals(fingerprint))
                .findFirst();
        match.ifPresent(expectations::remove);
        return match.map(Expectation::resend);
    }
}
