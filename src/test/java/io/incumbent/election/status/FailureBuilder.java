package io.incumbent.election.status;

import io.incumbent.election.history.WorkSnapshot.Failure;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/** Builds a failure of the work that occurred on web-0 in term 7. All times are in seconds. */
final class FailureBuilder {

    private final String cause;
    private boolean quick;
    private Duration age = Duration.ZERO;
    private Optional<Duration> readyFor = Optional.of(Duration.ZERO);
    private Duration readyAfterward = Duration.ZERO;

    private FailureBuilder(String cause) {
        this.cause = cause;
    }

    static FailureBuilder exited() {
        return new FailureBuilder("exited");
    }

    static FailureBuilder exitedEarly() {
        return new FailureBuilder("exited_early");
    }

    static FailureBuilder unhealthy() {
        return new FailureBuilder("unhealthy");
    }

    /** An exit that an earlier release recorded as quick. That release did not record how long the work was ready. */
    static FailureBuilder legacyQuickExit() {
        var failure = legacySlowExit();
        failure.quick = true;
        return failure;
    }

    /** Like {@link #legacyQuickExit}, for work that had run long enough to be stable. */
    static FailureBuilder legacySlowExit() {
        var failure = exited();
        failure.readyFor = Optional.empty();
        return failure;
    }

    FailureBuilder ago(long seconds) {
        age = Duration.ofSeconds(seconds);
        return this;
    }

    /** Sets how long the work had been ready when it failed. */
    FailureBuilder readyFor(long seconds) {
        readyFor = Optional.of(Duration.ofSeconds(seconds));
        return this;
    }

    /** Sets the longest time that the work has been ready since the failure. */
    FailureBuilder readyAfterward(long seconds) {
        readyAfterward = Duration.ofSeconds(seconds);
        return this;
    }

    Failure build(Instant now) {
        return new Failure(7, "web-0-1c9e04ab", "host", now.minus(age), cause, 3, quick, readyFor, readyAfterward);
    }
}
