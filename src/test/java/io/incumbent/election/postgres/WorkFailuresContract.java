package io.incumbent.election.postgres;

import static org.assertj.core.api.Assertions.assertThat;

import io.incumbent.election.RecentFailures;
import io.incumbent.election.Term;
import io.incumbent.election.WorkFailure;
import io.incumbent.election.WorkMonitor;
import io.incumbent.election.WorkState;
import io.incumbent.election.history.WorkSnapshot;
import io.incumbent.election.work.FailureBackoff;
import io.incumbent.election.work.WorkMachine.Progress;
import io.incumbent.platform.config.InstanceIdentity;
import java.time.Duration;
import java.util.List;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Test;

/** How failures of the work are stored and inherited. PostgreSQL and its model in the simulation must both pass. */
public interface WorkFailuresContract {

    /** A registered instance. It never applies a poll, so each heartbeat writes all of its recent failures again. */
    interface InstanceUnderTest {
        WorkMonitor work();

        void writeHeartbeat();

        /** Returns the stored failures that count against this instance. */
        RecentFailures failures();

        long lastSavedFailure();

        void uncordon();

        default void failIn(long term) {
            run(WorkFailure.exited(new Term(term), 1));
            writeHeartbeat();
        }

        default void run(WorkFailure failure) {
            work().reportState(WorkState.RUNNING, failure.term());
            work().reportFailure(failure, false);
            work().reportState(WorkState.STOPPED, Term.NONE);
        }
    }

    InstanceUnderTest register(InstanceIdentity identity);

    void advanceTime(Duration time);

    void saveProgress(Progress progress);

    /** Returns the failures that the status reads, newest first. */
    List<WorkSnapshot.Failure> storedFailures();

    private InstanceUnderTest start(String name) {
        return register(new InstanceIdentity(
                LeadershipStoreFixture.GROUP, name, "host", "1", "nonce", RandomGenerator.getDefault()));
    }

    @Test
    default void recordsEachFailureOnce() {
        var instance = start("web");
        instance.failIn(1);

        instance.failIn(2);
        advanceTime(Duration.ofMinutes(10));
        instance.writeHeartbeat();

        var failures = instance.failures();
        assertThat(failures.count()).isEqualTo(2);
        assertThat(failures.quickInARow()).isEqualTo(2);
        assertThat(failures.sinceLatest()).isBetween(Duration.ofMinutes(10), Duration.ofMinutes(15));
        assertThat(instance.lastSavedFailure()).isEqualTo(2);
    }

    @Test
    default void onlyLaterInstanceOfSameNameInheritsFailures() {
        var earlier = start("web");
        start("web").failIn(1);
        var later = start("web");

        assertThat(later.failures().count()).isOne();
        assertThat(later.lastSavedFailure()).isZero();
        assertThat(earlier.failures()).isEqualTo(RecentFailures.NONE);
        assertThat(start("other").failures()).isEqualTo(RecentFailures.NONE);
    }

    @Test
    default void failuresOfLiveInstanceAreNotInherited() {
        var failed = start("web");
        failed.failIn(1);
        var namesake = start("web");
        failed.writeHeartbeat();

        assertThat(namesake.failures()).isEqualTo(RecentFailures.NONE);
    }

    @Test
    default void uncordonForgivesOwnAndInheritedFailures() {
        start("web").failIn(1);
        var instance = start("web");
        var namesake = start("web");
        instance.failIn(2);
        namesake.failIn(3);

        instance.uncordon();
        instance.writeHeartbeat();

        assertThat(instance.failures()).isEqualTo(RecentFailures.NONE);
        assertThat(namesake.failures().count()).isOne();
        instance.failIn(4);
        assertThat(instance.failures().count()).isOne();
    }

    @Test
    default void keepsLatestFailuresOfEachName() {
        var other = start("other");
        other.failIn(1);
        var oldest = start("web");
        oldest.failIn(2);
        var instance = start("web");
        for (int i = 0; i < FailureBackoff.MAX_FAILURES; i++) {
            instance.run(WorkFailure.exited(new Term(3), 1));
        }
        instance.writeHeartbeat();

        assertThat(instance.failures().count()).isEqualTo(FailureBackoff.MAX_FAILURES);
        assertThat(oldest.lastSavedFailure()).isZero();
        assertThat(other.lastSavedFailure()).isOne();
    }

    @Test
    default void forgetsFailureAfterAnHourAndDeletesItAfterADay() {
        var instance = start("web");
        var other = start("other");
        instance.failIn(1);

        advanceTime(Duration.ofHours(1));
        other.failIn(2);
        assertThat(instance.failures()).isEqualTo(RecentFailures.NONE);
        assertThat(instance.lastSavedFailure()).isOne();

        advanceTime(Duration.ofHours(23));
        other.failIn(3);
        assertThat(instance.lastSavedFailure()).isZero();
    }

    @Test
    default void progressAppliesOnlyToEarlierFailuresAndNeverDecreases() {
        start("other").failIn(1);
        var instance = start("web");
        instance.failIn(2);
        instance.failIn(2);

        saveProgress(new Progress(new Term(2), 1, Duration.ofSeconds(70)));
        saveProgress(new Progress(new Term(2), 2, Duration.ofSeconds(20)));

        assertThat(storedFailures())
                .extracting(failure -> failure.readyAfterward().toSeconds())
                .containsExactly(20L, 70L, 70L);
        assertThat(storedFailures()).allMatch(failure -> failure.readyFor().isPresent());
    }
}
