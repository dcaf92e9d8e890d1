package io.incumbent.election.redis;

import io.incumbent.election.LeaderRecord;
import io.incumbent.election.Term;
import io.incumbent.election.protocol.LeaseHolder;
import io.incumbent.election.protocol.LeaseResponse;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The reply of {@link LeaseScripts#ACQUIRE} and {@link LeaseScripts#READ}, which describes the lease and the term. */
record LeaseReply(List<String> fields) {

    // The positions in the array that the Lua function describe() returns.
    private static final int GRANTED = 0;
    private static final int LEASE_VALUE = 1;
    private static final int LEASE_PTTL = 2;
    private static final int TERM = 3;
    private static final int TERM_BID = 4;
    private static final int TERM_HOSTNAME = 5;
    private static final int TERM_SINCE = 6;
    private static final int CACHED_TERM_PROBLEM = 7;
    private static final int PUBLISH_ERROR = 8;
    private static final int RESERVATION_MILLIS = 9;
    private static final int REPLICATION = 10;
    private static final int EPOCH = 11;
    private static final int SYNCHRONIZATIONS = 12;

    /** What PTTL returns for a key that does not exist. */
    private static final int PTTL_KEY_MISSING = -2;

    /** Returns false for the replies of the release and notification scripts, which have a single value. */
    static boolean isLeaseReply(List<String> fields) {
        return fields.size() > 1;
    }

    boolean isGranted() {
        return fields.get(GRANTED).equals("1");
    }

    LeaseValue value() {
        return new LeaseValue(pttl() == PTTL_KEY_MISSING ? null : fields.get(LEASE_VALUE));
    }

    LeaseResponse toRejection(LeaseHolder holder) {
        // PTTL is negative if there is no lease or it has no expiry.
        return new LeaseResponse.Rejected(
                holder, term(), Duration.ofMillis(Math.max(0, pttl())), fields.get(LEASE_VALUE));
    }

    /** Returns the term that is cached in Redis, or {@link Term#NONE} if it is missing or invalid. */
    Term term() {
        return new Term(Long.parseLong(fields.get(TERM)));
    }

    /** Adds the leader record that is cached in Redis, if it belongs to the lease holder. */
    LeaseHolder withCachedRecord(LeaseHolder holder) {
        var bid = holder.bid();
        if (!bid.toString().equals(fields.get(TERM_BID))) {
            return holder;
        }
        var record = termStartTime().map(since -> new LeaderRecord(bid, term(), fields.get(TERM_HOSTNAME), since));
        return new LeaseHolder(bid, record, holder.origin());
    }

    /** Returns empty for an invalid timestamp, which another program may have written with a matching checksum. */
    private Optional<Instant> termStartTime() {
        try {
            return Optional.of(Instant.parse(fields.get(TERM_SINCE)));
        } catch (DateTimeParseException _) {
            return Optional.empty();
        }
    }

    /** Returns why the term that is cached in Redis was ignored, or an empty string if it is valid or absent. */
    String cachedTermProblem() {
        return fields.get(CACHED_TERM_PROBLEM);
    }

    /** Returns the error from publishing a notification, or an empty string if there was none. */
    String publishError() {
        return fields.get(PUBLISH_ERROR);
    }

    /** Returns how long the lease remains reserved for another instance, or zero if it is not reserved. */
    Duration reservation() {
        return Duration.ofMillis(Long.parseLong(fields.get(RESERVATION_MILLIS)));
    }

    /** Returns the output of {@code INFO replication}, or an empty string if it was not requested or is denied. */
    String replication() {
        return fields.get(REPLICATION);
    }

    /** Returns a value that changes whenever Redis loses the cached term, or an empty string if there is none. */
    String epoch() {
        return fields.get(EPOCH);
    }

    /** Returns how many times replicas have connected, or an empty string if that was not requested or is unknown. */
    String synchronizations() {
        return fields.get(SYNCHRONIZATIONS);
    }

    /**
     * Returns a copy of this reply with the lease's value and remaining time taken from {@code other}. This is for a
     * Redis that keeps the two keys on different nodes. The copy has no epoch, which says nothing about the other node.
     */
    LeaseReply withLeaseFrom(LeaseReply other) {
        var merged = new ArrayList<>(fields);
        merged.set(LEASE_VALUE, other.fields.get(LEASE_VALUE));
        merged.set(LEASE_PTTL, other.fields.get(LEASE_PTTL));
        merged.set(EPOCH, "");
        return new LeaseReply(merged);
    }

    private long pttl() {
        return Long.parseLong(fields.get(LEASE_PTTL));
    }
}
