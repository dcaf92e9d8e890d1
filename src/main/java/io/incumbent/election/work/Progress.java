package io.incumbent.election.work;

import io.incumbent.election.Term;
import java.time.Duration;

/**
 * How long the work has been ready in one run, up to {@link WorkFailure#RESET_TIME}.
 *
 * @param failuresBefore the number of this instance's latest failure before the run
 */
public record Progress(Term term, long failuresBefore, Duration readyFor) {}
