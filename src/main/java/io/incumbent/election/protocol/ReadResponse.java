package io.incumbent.election.protocol;

/** The response to {@link Command.ReadLease} or {@link Command.ReadTerm}. */
public enum ReadResponse {
    HELD,
    FREE,
    /** The term is free, but a claim may have to wait because PostgreSQL has been promoted. */
    INHERITED,
    /** Another instance's term has expired without a release, and maintenance mode would reject a claim. */
    PAUSED,
    /** The store did not respond. */
    FAILED
}
