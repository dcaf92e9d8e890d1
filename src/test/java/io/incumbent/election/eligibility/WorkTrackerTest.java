package io.incumbent.election.eligibility;

import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.incumbent.election.RecentFailures;
import io.incumbent.election.Term;
import io.incumbent.election.WorkFailure;
import io.incumbent.election.WorkState;
import io.incumbent.election.store.ActiveCommands;
import io.incumbent.election.store.Peers;
import io.incumbent.election.store.Poll;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class WorkTrackerTest {

    private static final Duration RENEW_INTERVAL = ofSeconds(3);

    private long now;
    private final Eligibility eligibility = new Eligibility(() -> now, _ -> {}, true);
    private final WorkTracker work = eligibility.work();

    /** Runs the program until it fails, and returns whether the leader would then hand over. */
    private boolean fail(long term, Duration runTime) {
        work.reportState(WorkState.RUNNING, new Term(term));
        now += runTime.toNanos();
        work.reportFailure(WorkFailure.exited(new Term(term), 1), true);
        work.reportState(WorkState.STOPPED, Term.NONE);
        return work.current().failedTerm().isPresent();
    }

    private void poll(RecentFailures saved, long lastSavedFailure) {
        eligibility.onPoll(
                new Poll(ActiveCommands.NONE, Peers.NONE, saved, lastSavedFailure, Optional.empty()),
                now,
                RENEW_INTERVAL);
    }

    @Test
    void handsOverAfterThreeQuickFailuresInARow() {
        assertThat(Stream.of(2, 2, 60, 2, 2, 2).map(seconds -> fail(1, ofSeconds(seconds))))
                .containsExactly(false, false, false, false, false, true);
        assertThat(eligibility.forSuccession()).isEmpty();
    }

    @Test
    void failureInAnEarlierTermCountsForAnHour() {
        fail(1, ofSeconds(2));

        assertThat(fail(2, ofMinutes(59))).isTrue();
        assertThat(fail(2, ofMinutes(60))).isFalse();
    }

    @Test
    void inheritedFailureCountsAsAnEarlierTerm() {
        poll(new RecentFailures(1, 1, ofSeconds(5)), 0);

        assertThat(fail(2, ofSeconds(2))).isTrue();
    }

    @Test
    void backoffDoublesUpToEightMinutes() {
        for (int seconds : List.of(30, 60, 120, 240, 480, 480)) {
            fail(1, ofSeconds(2));
            assertThat(eligibility.backoff().failures().backoff(RENEW_INTERVAL)).hasSeconds(seconds);
        }
    }

    @Test
    void failureCountsOnceBeforeAndAfterItIsSaved() {
        fail(1, ofSeconds(2));
        var one = new RecentFailures(1, 1, Duration.ZERO);

        poll(RecentFailures.NONE, 0);
        assertThat(eligibility.backoff().failures()).isEqualTo(one);
        poll(one, 1);
        assertThat(eligibility.backoff().failures()).isEqualTo(one);
        assertThat(eligibility.backoff().unsaved()).isEmpty();
    }

    @Test
    void exitDuringAShutdownIsNoFailure() {
        eligibility.report(Eligibility.Source.SHUTDOWN, Optional.of(new Ineligibility.ShuttingDown()));
        fail(1, ofSeconds(2));

        assertThat(eligibility.backoff().unsaved()).isEmpty();
    }
}
