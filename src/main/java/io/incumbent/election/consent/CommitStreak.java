package io.incumbent.election.consent;

import io.incumbent.election.protocol.ConsentRequest;
import io.incumbent.election.protocol.Event.TakeoverResult;
import io.incumbent.election.protocol.Timing;
import io.incumbent.platform.time.Deadline;
import java.time.Duration;
import java.util.Optional;
import org.apache.commons.lang3.compare.ComparableUtils;

/**
 * A series of successful takeover tests. While the leader is asking for consent, a standby repeatedly tests whether it
 * could commit to PostgreSQL and take over. Once the tests have succeeded for long enough, the standby sends a veto.
 *
 * @param since when the first successful test of the streak was sent
 * @param length the time from then until the latest successful test was sent
 * @param rowWasLocked whether the latest test found the group's row locked
 */
record CommitStreak(Optional<Long> since, Duration length, boolean rowWasLocked, Deadline nextTestAt) {

    /** An instance may send a store at most ten requests per second, and each test takes several. */
    private static final Duration MIN_TEST_INTERVAL = Duration.ofSeconds(1);

    static CommitStreak none(long now) {
        return new CommitStreak(Optional.empty(), Duration.ZERO, false, new Deadline(now));
    }

    CommitStreak broken() {
        return new CommitStreak(Optional.empty(), Duration.ZERO, false, nextTestAt);
    }

    /**
     * Applies a test result. Another standby's test also locks the row, so {@code ROW_LOCKED} ends the streak only
     * if it occurs twice in a row.
     */
    CommitStreak after(TakeoverResult result, long sentAt) {
        long start = since.orElse(sentAt);
        return switch (result) {
            case POSSIBLE -> new CommitStreak(Optional.of(start), Duration.ofNanos(sentAt - start), false, nextTestAt);
            case ROW_LOCKED -> rowWasLocked ? broken() : new CommitStreak(since, length, true, nextTestAt);
            case FAILED -> broken();
        };
    }

    CommitStreak withNextTestAt(Deadline at) {
        return new CommitStreak(since, length, rowWasLocked, at);
    }

    /**
     * Schedules the next test after half a renew interval, but at least {@link #MIN_TEST_INTERVAL}. If the streak would
     * justify a veto sooner, the test moves up to that time, but stays at least one consent poll interval away.
     */
    CommitStreak withNextTest(ConsentRequest request, Timing timing, long now) {
        var next = Deadline.after(ComparableUtils.max(request.renewInterval().dividedBy(2), MIN_TEST_INTERVAL), now);
        if (since.isPresent() && !justifiesVetoOf(request, timing)) {
            next = next.earlier(Deadline.after(timing.vetoDelay(request), since.get()));
        }
        return withNextTestAt(next.later(Deadline.after(Timing.CONSENT_POLL_INTERVAL, now)));
    }

    boolean justifiesVetoOf(ConsentRequest request, Timing timing) {
        return length.compareTo(timing.vetoDelay(request)) >= 0;
    }
}
