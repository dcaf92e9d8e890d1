package io.incumbent.webhook.dispatch.delivery;

import static org.assertj.core.api.Assertions.assertThat;

import io.incumbent.Seeds;
import io.incumbent.webhook.dispatch.queue.Outcome;
import java.time.Duration;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests when a failed delivery is retried. */
class RetryScheduleTest {

    /** Uses the defaults: a 5 s initial backoff that triples up to 10 h, and a maximum age of 76 h. */
    private final RetrySchedule schedule = schedule(Map.of());

    @ParameterizedTest
    @CsvSource({"1, PT5S", "2, PT15S", "3, PT45S", "9, PT9H6M45S", "10, PT10H", "2147483647, PT10H"})
    void jitterRangeGrowsUpToMaxBackoff(int attempt, Duration maxDelay) {
        var delays = IntStream.range(0, 2000)
                .mapToObj(_ -> schedule.backoff("shop", attempt, Duration.ZERO))
                .sorted()
                .toList();

        assertThat(delays.getFirst()).isBetween(Duration.ZERO, maxDelay.dividedBy(20));
        assertThat(delays.getLast()).isBetween(maxDelay.multipliedBy(19).dividedBy(20), maxDelay);
    }

    @Test
    void delayStaysBetweenRetryAfterAndMaxBackoff() {
        Seeds.forEach(500, random -> {
            int attempt = random.nextInt(1, random.nextBoolean() ? 20 : Integer.MAX_VALUE);
            long retryAfter = random.nextLong(random.nextBoolean() ? 40_000 : 1_000_000_000);
            var cappedRetryAfter = retryAfter < 36_000 ? Duration.ofSeconds(retryAfter) : Duration.ofHours(10);

            assertThat(schedule.backoff("shop", attempt, Duration.ofSeconds(retryAfter)))
                    .isBetween(cappedRetryAfter, Duration.ofHours(10));
        });
    }

    @Test
    void schedulesFinalAttemptAtMaxAge() {
        var retryAfter = Duration.ofHours(9);

        assertThat(schedule.retryOrDeadLetter("shop", Duration.ofHours(67), Duration.ZERO, retryAfter, "500"))
                .isEqualTo(new Outcome.Failed(retryAfter, "500"));
        assertThat(schedule.retryOrDeadLetter("shop", Duration.ofHours(70), Duration.ZERO, retryAfter, "500"))
                .isEqualTo(new Outcome.Failed(Duration.ofHours(6), "500"));
        assertThat(schedule.retryOrDeadLetter("shop", Duration.ofHours(76), Duration.ZERO, Duration.ZERO, "500"))
                .isInstanceOf(Outcome.Dead.class);
    }

    /** The last column is the delay, and is empty if the signal is dead-lettered. All values are in seconds. */
    @ParameterizedTest
    @CsvSource({
        "120, 20, 0, 45, 45",
        "120, 65, 0, 135, 50",
        "120, 65, 15, 135, 35",
        "120, 102, 15, 135, 0",
        "120, 105, 15, 0,",
        "120, 115, 0, 2, 2",
        "120, 115, 0, 5,",
        "4, 0, 0, 5, 2"
    })
    void schedulesFinalAttemptBeforeTheSignalExpires(int maxAge, int age, int duration, int backoff, Integer delay) {
        var expiring = schedule(Map.of("expire", "always", "max-age", maxAge + "s"));

        var outcome = expiring.retryOrDeadLetter(
                "shop", Duration.ofSeconds(age), Duration.ofSeconds(duration), Duration.ofSeconds(backoff), "500");

        if (delay == null) {
            assertThat(outcome).isInstanceOf(Outcome.Dead.class);
        } else {
            assertThat(outcome).isEqualTo(new Outcome.Failed(Duration.ofSeconds(delay), "500"));
        }
    }

    private static RetrySchedule schedule(Map<String, String> settings) {
        var policies = TestDelivery.policies(TestDelivery.withPrefix(settings));
        return new RetrySchedule(policies, DeliverySettingsTest.config(settings), new Random(7));
    }
}
