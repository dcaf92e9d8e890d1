package io.incumbent.election.store;

import io.incumbent.election.RecentFailures;

/**
 * The result of the query that each instance sends to PostgreSQL once per renew interval.
 *
 * @param failures the stored failures that count against this instance
 * @param lastSavedFailure the number of this instance's latest stored failure, or 0 if there is none
 */
public record Poll(ActiveCommands commands, Peers peers, RecentFailures failures, long lastSavedFailure) {}
