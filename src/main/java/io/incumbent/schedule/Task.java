package io.incumbent.schedule;

import java.time.Duration;
import java.util.Optional;

/**
 * A job of a crontab, or a schedule of {@code incumbent.schedules}.
 *
 * @param exclusive whether only one of several due runs may start
 * @param maxStarts how many runs one transaction may start
 * @param definition a digest of what a job runs, or an empty string for any other task
 */
public record Task(
        String name,
        CronSchedule schedule,
        CatchUp catchUp,
        boolean exclusive,
        int maxStarts,
        String definition,
        Optional<Duration> timeout) {

    /** Which runs may start after their scheduled time. All others are recorded as missed. */
    public sealed interface CatchUp {

        /** Every run. */
        record All() implements CatchUp {}

        /** The latest run, until its deadline. */
        record Latest(Duration deadline) implements CatchUp {}

        /** The latest run, if it became due in the current term. */
        record WithinTerm() implements CatchUp {}

        /** No run starts at all, because only other hosts have the job. */
        record Never() implements CatchUp {}
    }

    static Task ofOtherHosts(String name, CronSchedule schedule) {
        return new Task(name, schedule, new CatchUp.Never(), /* exclusive= */ true, 1, "", Optional.empty());
    }

    boolean isLocal() {
        return !(catchUp instanceof CatchUp.Never);
    }
}
