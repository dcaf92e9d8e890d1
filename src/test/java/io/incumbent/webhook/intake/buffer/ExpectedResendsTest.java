package io.incumbent.webhook.intake.buffer;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import io.incumbent.webhook.intake.buffer.ExpectedResends.Resend;
import io.incumbent.webhook.intake.source.RetryBehavior.Resends;
import java.time.Duration;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ExpectedResendsTest {

    /** Every request has the same body and receives HTTP 503. */
    @ParameterizedTest
    @CsvSource({
        "0 5 10 15, 1",
        "0 8 16 24, 1",
        "0 5 10 15 20, 2",
        "0 1, 2",
        "0 11, 2",
        "0 0 5 5 10 10 15 15, 2",
        "0 4 5 9 10 14 15 19, 2",
        "0 5 5 10 10 15 15 20, 2"
    })
    void separatesEventsFromResends(String arrivalSeconds, int expectedEvents) {
        var resends = new ExpectedResends<Integer>(new Resends(3, Duration.ofSeconds(5)));
        int events = 0;

        for (var second : arrivalSeconds.split(" ", -1)) {
            long now = SECONDS.toNanos(Long.parseLong(second));
            assertThat(resends.match("another body", now)).isEmpty();
            var match = resends.match("body", now);
            resends.expect("body", match.isPresent() ? match.get().next() : new Resend<>(++events, 1), now);
        }

        assertThat(events).isEqualTo(expectedEvents);
    }
}
