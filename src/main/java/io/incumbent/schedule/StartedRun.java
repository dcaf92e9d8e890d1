package io.incumbent.schedule;

import java.time.Instant;

/**
 * A run that has been recorded as started.
 *
 * @param startedAt identifies this attempt to start the run
 */
public record StartedRun(long id, String job, Instant dueAt, Instant startedAt) {}
