package io.incumbent.election.work;

import io.incumbent.election.EndReason;
import io.incumbent.election.Term;

/**
 * A term that the leader should hand over, because its work has failed.
 *
 * @param run the number of the run that failed
 */
public record FailedTerm(Term term, EndReason reason, long run) {}
