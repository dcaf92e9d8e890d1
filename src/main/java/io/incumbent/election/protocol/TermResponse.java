package io.incumbent.election.protocol;

import io.incumbent.election.LeaderRecord;
import java.time.Duration;
import java.util.Optional;

/** The response from PostgreSQL to {@link Command.ClaimTerm} or {@link Command.RenewTerm}. */
public sealed interface TermResponse {

    /** The bid holds the term for one TTL, starting at some point after the request was sent. */
    record Granted(LeaderRecord record) implements TermResponse {}

    /**
     * Another bid holds the term, or the term has ended.
     *
     * @param holder the current leader, or empty if there is none
     * @param remaining the time until the term expires unless it is renewed, according to the database clock
     */
    record Rejected(Optional<LeaderRecord> holder, Duration remaining) implements TermResponse {}

    /** The term is free, but reserved for another instance for the remaining time. Only a claim gets this response. */
    record Reserved(Duration remaining) implements TermResponse {}

    /**
     * PostgreSQL has been promoted since the term was last granted, so it may have lost later terms. The request would
     * have been granted if it had confirmed the server's new timeline. {@link Continuity} decides when it may do so.
     *
     * @param timeline the server's timeline
     * @param witness identifies the Redis primary that had granted the lease when the term was stored
     * @param remaining the time until a claim succeeds even if Redis cannot vouch that no term was lost
     */
    record Inherited(long timeline, Optional<String> witness, Duration remaining) implements TermResponse {}

    /** An operator has cordoned this instance, so it may not claim a term. Only a claim can get this response. */
    record Cordoned() implements TermResponse {}

    /** There was no response. The request may still have taken effect. */
    record Failed() implements TermResponse {}
}
