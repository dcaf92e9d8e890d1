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
     * The term was not granted, because PostgreSQL has been promoted since the last grant and may have lost later
     * terms. The bid must first rule out that the leader of a lost term is still active (see {@link Continuity}), and
     * then repeat the request with the server's new timeline.
     *
     * @param timeline the server's timeline
     * @param witness identifies the Redis primary that had granted the lease when the term was stored
     * @param remaining the time until any lost term has expired. A claim then succeeds without evidence from Redis.
     */
    record Inherited(long timeline, Optional<String> witness, Duration remaining) implements TermResponse {}

    /** An operator has cordoned this instance, so it may not claim a term. Only a claim can get this response. */
    record Cordoned() implements TermResponse {}

    /**
     * The group is in maintenance mode, and another instance's term has expired without a release. Only a claim can get
     * this response.
     */
    record Paused() implements TermResponse {}

    /** There was no response. The request may still have taken effect. */
    record Failed() implements TermResponse {}
}
