package io.incumbent.election.protocol;

import io.incumbent.election.Bid;

/** An instance's reply to a {@link ConsentRequest}. Redis keeps the latest reply of each instance. */
public sealed interface ConsentReply {

    /** Returns the ID of the instance that replied. */
    String instance();

    /** The instance promises not to bid for the leader's TTL, from when it first read the request with this number. */
    record Consent(String instance, Bid bid, long number) implements ConsentReply {}

    /** The instance can use PostgreSQL and wants to take over. It vetoes every request with this firstNumber. */
    record Veto(String instance, Bid bid, long firstNumber) implements ConsentReply {}

    /** The instance has left the election permanently, so it consents to every request. */
    record Departure(String instance) implements ConsentReply {}
}
