package io.incumbent.election.work;

import io.incumbent.election.EndReason;
import io.incumbent.election.Term;

/** A term that the leader should hand over, because its work has failed at the given time. */
public record FailedTerm(Term term, EndReason reason, long failedAt) {}
