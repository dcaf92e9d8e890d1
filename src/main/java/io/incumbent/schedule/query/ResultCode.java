package io.incumbent.schedule.query;

import io.incumbent.platform.logging.Coded;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** The results of a run that this release knows. A later release may store others, so {@link Run} has a string. */
public enum ResultCode implements Coded {
    PENDING,
    RUNNING,
    SUCCEEDED,
    FAILED,
    TIMED_OUT,
    INTERRUPTED,
    /** The run's term ended before a result was recorded. */
    UNKNOWN,
    MISSED,
    SKIPPED,
    /** A schedule has stored its signal. */
    QUEUED;

    private static final String UNSUCCESSFUL = "unsuccessful";

    /** Returns the values that {@link #select} accepts. */
    public static List<String> selectors() {
        return Stream.concat(Stream.of(UNSUCCESSFUL), Stream.of(values()).map(ResultCode::code))
                .toList();
    }

    /** Returns the results that a filter value stands for, or empty if the value is invalid. */
    public static Optional<Set<ResultCode>> select(String selector) {
        if (selector.equals(UNSUCCESSFUL)) {
            return Optional.of(Set.of(FAILED, TIMED_OUT, INTERRUPTED, UNKNOWN, MISSED));
        }
        return Stream.of(values())
                .filter(result -> result.code().equals(selector))
                .findFirst()
                .map(Set::of);
    }
}
