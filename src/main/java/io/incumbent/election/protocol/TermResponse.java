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
     * Nothing else prevents the request, but the server has been promoted since the term was last granted, and the
     * request did not name its timeline.
     *
     * @param timeline the server's timeline
     * @param witness the witness that was stored with the term
     * @param remaining the time until a claim no longer needs Redis to vouch for it
     */
    record Inherited(long timeline, Optional<String> witness, Duration remaining) implements TermResponse {}

    /** An operator has cordoned this instance, so it may not claim a term. Only a claim can get this response. */
    record Cordoned() implements TermResponse {}

    /** There was no response. The request may still have taken effect. */
    record Failed() implements TermResponse {}
}
