package io.incumbent.platform.database.connection;

import static org.assertj.core.api.Assertions.assertThat;

import io.incumbent.election.Leadership;
import io.incumbent.election.Term;
import io.incumbent.election.wiring.LeaderProfile;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Monitors the leader during a stress test and fails the test if delayed renewals cause a loss of leadership.
 *
 * <p>The shortest remaining lease validity is recorded but not asserted, because it depends on the machine.
 */
final class RenewalWatch implements AutoCloseable {

    private final Leadership leadership;
    private final Optional<Term> initialTerm;
    private final CountDownLatch stop = new CountDownLatch(1);
    private final Thread thread;
    private volatile Duration minRemainingTrust = LeaderProfile.VALIDITY_PERIOD;
    private volatile @Nullable String termChange;

    RenewalWatch(Leadership leadership) {
        this.leadership = leadership;
        this.initialTerm = leadership.term();
        this.thread = Thread.ofPlatform().name("renewal-watch").daemon().start(this::watch);
    }

    void assertLeadershipRetained() {
        close();
        assertThat(termChange).as("unexpected term change").isNull();
    }

    /** Returns the shortest remaining lease validity observed so far. */
    Duration minRemainingTrust() {
        return minRemainingTrust;
    }

    private void watch() {
        try {
            while (!stop.await(5, TimeUnit.MILLISECONDS)) {
                var state = leadership.state();
                if (!state.term().equals(initialTerm)) {
                    termChange = initialTerm + " became " + state.term();
                    return;
                }
                minRemainingTrust =
                        state.trustedFor().compareTo(minRemainingTrust) < 0 ? state.trustedFor() : minRemainingTrust;
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public void close() {
        stop.countDown();
        try {
            thread.join();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
