package io.incumbent.election.work;

import io.incumbent.election.WorkFailure;

/**
 * A failure, together with the facts about its run.
 *
 * @param number counts the failures of this instance
 * @param quick whether the work failed within {@link WorkFailure#STABLE_RUN_TIME} of its start
 */
public record FailedRun(long number, WorkFailure failure, boolean quick) {}
