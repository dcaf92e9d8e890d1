package io.incumbent.webhook.dispatch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.incumbent.platform.time.Backoff;
import io.incumbent.platform.time.TestTicker;
import io.incumbent.webhook.dispatch.ClaimSchedule.PlannedClaim;
import io.incumbent.webhook.dispatch.delivery.DeliveryHandler.Capacity;
import io.incumbent.webhook.dispatch.queue.ClaimRequest;
import java.time.Duration;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests when the dispatcher claims, and how it splits each claim between fresh signals and retries. */
class ClaimScheduleTest {

    private final TestTicker ticker = new TestTicker();
    private final ClaimSchedule schedule = new ClaimSchedule(
            Duration.ofMinutes(1),
            100,
            0,
            4,
            new Backoff(Duration.ofMillis(10), Duration.ofMillis(100), new Random(7)),
            ticker.nanos());

    @Test
    void reservesHalfOfClaimForRetries() {
        assertThat(nextRequest(new Capacity(32, 24, 16, false))).isEqualTo(new ClaimRequest(32, 24, 16, false));
        assertThat(nextRequest(new Capacity(8, 8, 8, false))).isEqualTo(new ClaimRequest(8, 8, 4, false));
        assertThat(nextRequest(new Capacity(8, 2, 2, false))).isEqualTo(new ClaimRequest(8, 2, 2, false));
    }

    @Test
    void givesSingleSlotToEitherFreshSignalOrRetry() {
        var singleSlot = new Capacity(1, 1, 1, false);

        assertThat(IntStream.range(0, 100).map(_ -> nextRequest(singleSlot).retryShare()))
                .contains(0, 1);
    }

    @Test
    void alternatesProbesBetweenOldestAndNewestSignals() {
        assertThat(nextRequest(new Capacity(5, 5, 0, true))).isEqualTo(new ClaimRequest(3, 3, 0, true));
        assertThat(nextRequest(new Capacity(2, 2, 0, true))).isEqualTo(new ClaimRequest(1, 1, 0, false));
        assertThat(nextRequest(new Capacity(1, 1, 0, true))).isEqualTo(new ClaimRequest(1, 1, 0, true));
    }

    @Test
    void claimsRemainingRetriesOnceRetryCapacityIsAvailable() {
        var plannedClaim = planNextClaim(new Capacity(32, 0, 0, false)).orElseThrow();
        schedule.recordSuccess(plannedClaim, 0, 0);
        assertThat(planNextClaim(new Capacity(32, 0, 0, false))).isEmpty();

        var retries = planNextClaim(new Capacity(32, 8, 8, false)).orElseThrow();
        schedule.recordSuccess(retries, 8, 8);
        var followUpClaim = planNextClaim(new Capacity(24, 8, 8, false)).orElseThrow();
        schedule.recordSuccess(followUpClaim, 3, 3);
        assertThat(planNextClaim(new Capacity(32, 8, 8, false)))
                .as("no retries remain")
                .isEmpty();
    }

    @Test
    void subtractsActiveClaimsFromTotalAndRetryCapacity() {
        schedule.wake();
        schedule.recordSuccess(planNextClaim(new Capacity(10, 10, 10, false)).orElseThrow(), 10, 0);

        var first =
                planNextClaim(new Capacity(150, 120, 60, false)).orElseThrow().request();
        var second =
                planNextClaim(new Capacity(150, 120, 60, false)).orElseThrow().request();

        assertThat(first).isEqualTo(new ClaimRequest(100, 100, 50, false));
        assertThat(second).isEqualTo(new ClaimRequest(50, 20, 0, false));
        assertThat(planNextClaim(new Capacity(150, 120, 60, false))).isEmpty();
    }

    /**
     * The schedule must claim again after the batching delay. Otherwise, a due retry would wait for the next poll even
     * though a slot is free.
     */
    @Test
    void claimsRemainingRetriesAfterBatchingDelay() {
        var lowCapacity = new Capacity(2, 1, 1, false);
        var batchingSchedule = batchingSchedule();
        var plannedClaim = batchingSchedule.next(lowCapacity, ticker.nanos()).orElseThrow();
        batchingSchedule.recordSuccess(plannedClaim, 1, 1); // The claim is full, so more retries may be due.

        assertThat(batchingSchedule.next(lowCapacity, ticker.nanos())).isEmpty();
        assertThat(batchingSchedule.timeUntilNextClaim(lowCapacity, ticker.nanos()))
                .isEqualTo(Duration.ofMillis(20));
        ticker.advance(Duration.ofMillis(20));
        assertThat(batchingSchedule.next(lowCapacity, ticker.nanos())).isPresent();
    }

    /**
     * A signal that becomes due must also wait for the batching delay. Otherwise, the dispatcher would busy-loop until
     * enough slots are free.
     */
    @Test
    void delaysSignalsThatBecomeDueDuringBatchingDelay() {
        var lowCapacity = new Capacity(2, 2, 2, false);
        var batchingSchedule = batchingSchedule();
        batchingSchedule.recordSuccess(
                batchingSchedule.next(lowCapacity, ticker.nanos()).orElseThrow(), 0, 0);
        batchingSchedule.wakeAfter(Duration.ofMillis(5), ticker.nanos());
        assertThat(batchingSchedule.timeUntilNextClaim(lowCapacity, ticker.nanos()))
                .isEqualTo(Duration.ofMillis(5));
        ticker.advance(Duration.ofMillis(5));

        assertThat(batchingSchedule.next(lowCapacity, ticker.nanos())).isEmpty();
        assertThat(batchingSchedule.timeUntilNextClaim(lowCapacity, ticker.nanos()))
                .isEqualTo(Duration.ofMillis(15));
    }

    @ParameterizedTest
    @CsvSource({"32, 0", "16, 0", "15, 3", "9, 3", "8, 20", "1, 20"})
    void delaysSmallerClaimsForLonger(int freeSlots, int delayMillis) {
        var batchingSchedule = batchingSchedule();
        var fullClaim = batchingSchedule.next(new Capacity(32, 0, 0, false), ticker.nanos());
        batchingSchedule.recordSuccess(fullClaim.orElseThrow(), 32, 0);
        var capacity = new Capacity(freeSlots, 0, 0, false);

        assertThat(batchingSchedule.timeUntilNextClaim(capacity, ticker.nanos()))
                .hasMillis(delayMillis);
        ticker.advance(Duration.ofMillis(delayMillis));
        assertThat(batchingSchedule.next(capacity, ticker.nanos())).isPresent();
    }

    /** An active claim fills its slots and ends just after their number has been read. */
    @Test
    void doesNotClaimTwiceForSameSlots() throws InterruptedException {
        var capacity = new Capacity(32, 0, 0, false);
        var active = planNextClaim(capacity).orElseThrow();
        var ending = new Thread(() -> schedule.recordSuccess(active, 32, 0));

        var plans = schedule.planClaims(
                () -> {
                    ending.start();
                    await().until(() -> Set.of(Thread.State.BLOCKED, Thread.State.TERMINATED)
                            .contains(ending.getState()));
                    return capacity;
                },
                ticker.nanos());

        assertThat(plans).isEmpty();
        ending.join();
    }

    /** Returns a schedule whose full claim has 32 signals. */
    private ClaimSchedule batchingSchedule() {
        var batchingSchedule = new ClaimSchedule(
                Duration.ofMinutes(1),
                100,
                32,
                4,
                new Backoff(Duration.ofMillis(10), Duration.ofMillis(100), new Random(7)),
                ticker.nanos());
        ticker.advance(Duration.ofMillis(20));
        return batchingSchedule;
    }

    /**
     * Returns the request of the next planned claim. The claim is recorded as full, so that the schedule immediately
     * allows another one.
     */
    private ClaimRequest nextRequest(Capacity capacity) {
        var plannedClaim = planNextClaim(capacity).orElseThrow();
        schedule.recordSuccess(plannedClaim, plannedClaim.request().max(), 0);
        return plannedClaim.request();
    }

    private Optional<PlannedClaim> planNextClaim(Capacity capacity) {
        ticker.advance(Duration.ofMillis(20));
        return schedule.next(capacity, ticker.nanos());
    }
}
