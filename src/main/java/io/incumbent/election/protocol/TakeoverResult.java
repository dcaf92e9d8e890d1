package io.incumbent.election.protocol;

/** The result of a standby's test of everything that a takeover needs from PostgreSQL. */
public enum TakeoverResult {
    POSSIBLE,
    /** The standby can commit durably and log in, but a claim would have to wait for the group's row. */
    ROW_LOCKED,
    FAILED
}
