package io.incumbent.cli.smoke;

import com.fasterxml.jackson.databind.JsonNode;
import io.incumbent.election.WorkState;
import io.incumbent.platform.logging.DurationText;
import io.incumbent.platform.logging.LogText;
import io.incumbent.platform.time.Deadline;
import io.incumbent.platform.time.Durations;
import io.incumbent.platform.time.Ticker;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;

/** Verifies that the leader's work keeps running. One poll is not enough, because a crashing program runs briefly. */
final class RunningWork {

    private static final Duration OBSERVATION_TIME = Duration.ofSeconds(5);

    private record Run(long term, long failureCount) {}

    private record Observation(Run run, Deadline end) {}

    private final Duration observationTime;
    private final Ticker ticker;
    private Optional<Observation> observation = Optional.empty();

    RunningWork(Duration timeout, Ticker ticker) {
        this.observationTime = Durations.min(timeout.dividedBy(2), OBSERVATION_TIME);
        this.ticker = ticker;
    }

    /**
     * Takes a response of {@code GET /leader}. An instance without work always passes.
     *
     * @throws IOException if the work is not running, or if it is too early to tell
     */
    void require(JsonNode leader) throws IOException {
        var work = leader.path("work");
        if (!work.hasNonNull("state")) {
            return;
        }
        var state = work.path("state").asText();
        var run =
                new Run(leader.path("term").asLong(), work.path("failureCount").asLong());
        var advice = " (failures on this instance: " + run.failureCount() + "). Run 'incumbent status' for details.";
        if (!state.equals(WorkState.RUNNING.key())) {
            observation = Optional.empty();
            throw new IOException("the leader's work is " + LogText.sanitizeValue(state) + advice);
        }
        if (work.path("failing").asBoolean()) {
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
