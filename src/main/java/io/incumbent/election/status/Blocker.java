package io.incumbent.election.status;

import io.incumbent.election.LeadershipState;
import io.incumbent.election.history.GroupSnapshot.TermRow;
import io.incumbent.platform.logging.Coded;
import java.util.Arrays;
import java.util.Optional;

/** A condition that prevents an election. The same codes are used in {@code waitingFor} and as a gap's cause. */
enum Blocker implements Coded {
    REDIS_UNREACHABLE(
            "Redis %s unavailable",
            "Restore Redis. Do not restart the instances; they elect a leader within seconds of its recovery."),
    DATABASE_UNREACHABLE(
            "PostgreSQL %s unavailable", "Restore write access to PostgreSQL. Do not restart the instances."),
    DATABASE_LOCKED(
            "a transaction in PostgreSQL %s blocking the election",
            "End that transaction. Do not restart the instances."),
    READ_BACK_UNREACHABLE(
            "PostgreSQL %s not accepting new connections",
            "Check the connection limits of PostgreSQL and of any connection pooler."),
    CANDIDACY("verification of new terms %s failing", "Check that all connections reach the PostgreSQL primary."),
    IMPOSSIBLE_RECORD(
            "an invalid lease or term %s blocking the election",
            "If this persists, follow the instructions in the log of a standby."),
    OTHER_DATABASE(
            "another deployment %s using the same lease",
            "If PostgreSQL has failed over, stop the former primary. Otherwise, stop the other deployment."),
    PROMOTION(
            "the election %s waiting after a PostgreSQL promotion",
            "Wait for up to one TTL. Do not restart the instances."),
    NOT_RUNNING("no instance %s running", "Start an instance."),
    PAUSED("failover %s paused", "Run 'incumbent resume' to allow a new election.");

    private final String clause;
    private final String action;

    Blocker(String clause, String action) {
        this.clause = clause;
        this.action = action;
    }

    static Optional<Blocker> fromCode(String code) {
        return Arrays.stream(values())
                .filter(blocker -> blocker.code().equals(code))
                .findFirst();
    }

    /**
     * Returns what is preventing an election now. A condition that this instance reports takes precedence, unless it is
     * {@link #PAUSED}. A pause blocks an election only if the latest term was not released, which the term row shows.
     */
    static Optional<Blocker> current(Optional<TermRow> term, Optional<LeadershipState> local) {
        var reported = local.flatMap(LeadershipState::waitingFor).flatMap(waitingFor -> fromCode(waitingFor.code()));
        if (reported.isPresent() && reported.get() != PAUSED) {
            return reported;
        }
        if (term.isEmpty()) {
            return Optional.empty();
        }
        if (term.get().pause().isPresent() && term.get().releasedAt().isEmpty()) {
            return Optional.of(PAUSED);
        }
        return term.get().waitsAfterPromotion() ? Optional.of(PROMOTION) : Optional.empty();
    }

    String describe(boolean ongoing) {
        return clause.formatted(ongoing ? "is" : "was");
    }

    String action() {
        return action;
    }

    /** Returns whether this condition also prevents a running leader from renewing its term. */
    boolean preventsRenewal() {
        return this == REDIS_UNREACHABLE || this == DATABASE_UNREACHABLE || this == PROMOTION;
    }
}
