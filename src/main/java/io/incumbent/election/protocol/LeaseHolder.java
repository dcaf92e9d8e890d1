package io.incumbent.election.protocol;

import io.incumbent.election.Bid;
import io.incumbent.election.LeaderRecord;
import io.incumbent.election.Term;
import java.util.Optional;

/**
 * The holder of the lease, according to Redis.
 *
 * @param record the holder's leader record, or empty if it has no term yet
 */
public record LeaseHolder(Bid bid, Optional<LeaderRecord> record, Origin origin) {

    /** The kind of client that wrote a lease. */
    public enum Origin {
        /** An instance of this group that uses the same database. */
        GROUP,
        /** An instance that uses the same group name and Redis server, but a different database. */
        OTHER_DATABASE,
        /** A program other than Incumbent. The whole value is treated as the instance ID. */
        FOREIGN
    }

    public LeaseHolder(Bid bid, Optional<LeaderRecord> record) {
        this(bid, record, Origin.GROUP);
    }

    /** Returns the holder's term, or {@link Term#NONE} if it has none yet. */
    public Term term() {
        return record.map(LeaderRecord::term).orElse(Term.NONE);
    }
}
