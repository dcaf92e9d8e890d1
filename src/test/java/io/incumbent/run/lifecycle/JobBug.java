package io.incumbent.run.lifecycle;

import java.time.Duration;
import java.time.Instant;

/** The known ways to get a {@link JobSimulation} of cron wrong, each with the violation that must expose it. */
enum JobBug {
    NONE(""),
    ONE_SAMPLE_OF_THE_AGE(JobSimulation.TWICE),
    WINDOW_COUNTS_FROM_THE_ELECTION(JobSimulation.TWICE),
    WALL_CLOCK_OF_THE_HOST(JobSimulation.TWICE),
    FAILED_CHECK_COUNTS_AS_NO_RUN(JobSimulation.TWICE),
    RECORD_IS_WRITTEN_AFTER_THE_START(JobSimulation.TWICE),
    CHECK_IGNORES_THE_START_DEADLINE(JobSimulation.TWICE),
    RETENTION_COVERS_ONLY_THE_WINDOW(JobSimulation.TWICE),
    RESULT_IGNORES_THE_OUTAGE_LIMIT(JobSimulation.LOST),
    SKIPS_BECAUSE_SOMEBODY_LEADS(JobSimulation.SILENT);

    final String violation;

    JobBug(String violation) {
        this.violation = violation;
    }

    /** @param clockError how far the host's wall clock is off, in nanoseconds */
    InvocationTime invocationTime(Duration ageBefore, Instant clock, Duration ageAfter, long clockError) {
        return switch (this) {
            case ONE_SAMPLE_OF_THE_AGE -> InvocationTime.of(ageBefore, clock, ageBefore);
            case WINDOW_COUNTS_FROM_THE_ELECTION -> new InvocationTime(clock, clock);
            case WALL_CLOCK_OF_THE_HOST -> InvocationTime.of(ageBefore, clock.plusNanos(clockError), ageAfter);
            default -> InvocationTime.of(ageBefore, clock, ageAfter);
        };
    }
}
