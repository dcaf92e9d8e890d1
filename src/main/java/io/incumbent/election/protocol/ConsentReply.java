package io.incumbent.election.protocol;

import io.incumbent.election.Bid;

/** An instance's reply to a {@link ConsentRequest}. Redis keeps the latest reply of each instance. */
public sealed interface ConsentReply {

    String instance();

    /** The instance promises not to bid for one TTL of the leader, starting when it first read this request. */
    record Consent(String instance, Bid bid, long number) implements ConsentReply {}

    /** The instance can use PostgreSQL and wants to take over. It vetoes all requests of the same outage. */
    record Veto(String instance, Bid bid, long firstNumber) implements ConsentReply {}

    /** The instance has left the election permanently, so it consents to every request. */
    record Departure(String instance) implements ConsentReply {}
}
