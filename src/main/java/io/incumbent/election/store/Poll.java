package io.incumbent.election.store;

import io.incumbent.election.RecentFailures;
import java.util.Optional;

/**
 * The result of the query that each instance sends to PostgreSQL once per renew interval.
 *
 * @param failures the stored failures that count against this instance
 * @param lastSavedFailure the number of this instance's latest stored failure, or 0 if there is none
 * @param membership present if this instance holds the latest term and rides through PostgreSQL outages
 */
public record Poll(
        ActiveCommands commands,
        Peers peers,
        RecentFailures failures,
        long lastSavedFailure,
        Optional<Membership> membership) {}
