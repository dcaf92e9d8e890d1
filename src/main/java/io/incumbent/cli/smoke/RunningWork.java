package io.incumbent.cli.smoke;

import io.incumbent.election.WorkState;
import io.incumbent.platform.logging.DurationText;
import io.incumbent.platform.time.Deadline;
import io.incumbent.platform.time.Ticker;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import org.apache.commons.lang3.compare.ComparableUtils;

/** Verifies that the leader's work keeps running. One poll is not enough, because a crashing program runs briefly. */
final class RunningWork {

    private static final Duration OBSERVATION_TIME = Duration.ofSeconds(5);

    private record Run(long term, long failureCount) {}

    private record Observation(Run run, Deadline end) {}

    private final Duration observationTime;
    private final Ticker ticker;
    private Optional<Observation> observation = Optional.empty();

    RunningWork(Duration timeout, Ticker ticker) {
        this.observationTime = ComparableUtils.min(timeout.dividedBy(2), OBSERVATION_TIME);
        this.ticker = ticker;
    }

    /**
     * Takes a response of {@code GET /leader}. An instance without work always passes.
     *
     * @throws IOException if the work is not running, or if it is too early to tell
     */
    void require(InstanceState leader) throws IOException {
        if (leader.work().isEmpty()) {
            return;
        }
        var work = leader.work().get();
        var run = new Run(leader.leaderTerm(), work.failureCount());
        var advice = " (failures on this instance: " + run.failureCount() + "). Run 'incumbent status' for details.";
        if (!work.is(WorkState.RUNNING)) {
            observation = Optional.empty();
            throw new IOException("the leader's work is " + work.state() + advice);
        }
        if (work.failing()) {
            throw new IOException("the work keeps failing, and has not recovered yet" + advice);
        }
        var current = observation
                .filter(it -> it.run().equals(run))
                .orElseGet(() -> new Observation(run, Deadline.after(observationTime, ticker.nanos())));
        observation = Optional.of(current);
        if (!current.end().hasPassed(ticker.nanos())) {
            throw new IOException("the leader's work has not run for " + DurationText.of(observationTime) + advice);
        }
    }
}
