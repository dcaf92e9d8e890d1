package io.incumbent.election.protocol;

import io.incumbent.election.LeaderRecord;
import io.incumbent.election.protocol.LeaseHolder.Origin;
import java.util.Optional;

/** A disagreement between Redis and PostgreSQL about which instance is the leader. */
public record SplitBrain(Kind kind, Optional<LeaseHolder> redis, Optional<LeaderRecord> postgres) {

    /** How the stores disagree. */
    public enum Kind {
        /** The lease and the term have different holders. */
        DIFFERENT,
        /** The lease is held under a term that is not held in PostgreSQL. */
        ONLY_REDIS,
        /** The term is held, but the lease is not. */
        ONLY_POSTGRES,
        /** The leader still holds the lease, but PostgreSQL reports that its term is no longer current. */
        CONTRADICTED
    }

    /**
     * Compares the holders in the two stores. Returns empty if they agree, or if the difference is explained by an
     * election in progress or by a service that uses another database.
     */
    public static Optional<SplitBrain> between(Optional<LeaseHolder> redis, Optional<LeaderRecord> postgres) {
        if (redis.isEmpty()) {
            return postgres.map(_ -> new SplitBrain(Kind.ONLY_POSTGRES, redis, postgres));
        }
        var holder = redis.get();
        if (holder.origin() == Origin.OTHER_DATABASE) {
            return Optional.empty();
        }
        if (postgres.isEmpty()) {
            // A lease holder without a term is a candidate.
            return holder.record().map(_ -> new SplitBrain(Kind.ONLY_REDIS, redis, postgres));
        }
        boolean sameHolder = postgres.get().bid().equals(holder.bid());
        return sameHolder ? Optional.empty() : Optional.of(new SplitBrain(Kind.DIFFERENT, redis, postgres));
    }
}
