package io.incumbent.election.simulation;

/**
 * Deliberate bugs that the simulation must detect. They are planted in the simulated environment; see
 * {@link CoreMutant} for bugs in the protocol core. The names are the values of {@code VARIANT} in
 * {@code make simulate}.
 */
enum PlantedBug {
    /** No bug is planted. */
    NONE,
    /** The validity period is measured from when the response arrived instead of from when the request was sent. */
    TRUST_COUNTED_FROM_RESPONSE,
    /** The validity period lasts the full TTL, with no safety margin for clock drift. */
    NO_MARGIN,
    /** A fenced transaction checks the term but takes no lock. */
    NO_FENCE,
    /**
     * Releases are sent only while the instance is the leader. Because it steps down first, no release is ever sent.
     */
    RELEASE_GUARDED_BY_A_FLAG,
    /** A claim ignores the highest term that is cached in Redis. */
    TERM_FROM_POSTGRESQL_ALONE,
    /** The leadership check uses {@code now < deadline}, which fails when the clock overflows. */
    NAIVE_DEADLINE,
    /** The lease identifies its holder by instance instead of by bid. */
    LEASE_VALUE_NOT_UNIQUE,
    /** A renewal that arrives after the release of the same bid acquires the lease again. */
    RENEWAL_RETAKES_AFTER_RELEASE,
    /** Standbys defer to an instance of higher priority that is known to be ineligible. */
    INELIGIBLE_INSTANCE_PREFERRED,
    /** An instance of equal priority counts as preferred, so two instances fail back to each other. */
    EQUAL_PRIORITY_PREFERRED,
    /** A granted claim is accepted without reading the term back. */
    VERIFICATION_SKIPPED,
    /** An overlong expiry is capped to the TTL of the rejected caller instead of the TTL of the holder. */
    CAPPED_TO_CALLERS_TTL,
    /** Records do not store their holder's TTL, so the caller's TTL is assumed. */
    CAPPED_WITHOUT_RECORDED_TTL,
    /** Every rejection resets the expiry of the record to a full TTL. */
    CAPPED_ON_EVERY_REJECTION,
    /** Capping the lease in Redis also shortens the term in PostgreSQL. */
    CAPPED_IN_BOTH_STORES,
    /** The term's expiry is capped only when a claim is rejected, and not when a standby reads the term. */
    NOT_CAPPED_ON_READ,
    /** A claim that waited for a lock caps the term's expiry using a stale timestamp from before the wait. */
    CAPPED_FROM_BEFORE_A_WAIT,
    /** After its validity period has ended, a leader keeps renewing in an unresponsive store. */
    RENEWS_PAST_TRUST,
    /** The term that is cached in Redis is used without checking it for corruption. */
    COPY_WITHOUT_CHECK,
    /** Storing a term in Redis overwrites a higher one. */
    COPY_ALWAYS_OVERWRITTEN,
    /** The monotonic clock of an instance stops while its machine is suspended. */
    CLOCK_STOPS_DURING_SUSPEND,
    /** An instance does not detect the wall clock jump that follows a suspension of its monotonic clock. */
    CLOCK_JUMP_UNDETECTED,
    /** The reserved successor is granted leadership even if another instance has already become the leader. */
    RESERVATION_IS_A_GRANT,
    /** A reservation has no maximum duration, so it can last for hours after the store's clock steps back. */
    RESERVATION_WITHOUT_BOUND,
    /** A reservation is reported as a rejection without a holder, which makes the caller retry immediately. */
    RESERVATION_REPORTED_AS_VACANT,
    /** The leader hands over to an instance that was recently alive, without waiting for its confirmation. */
    SUCCESSOR_NOT_CONFIRMED,
    /** An instance with an unhealthy application counts as a standby, so one unhealthy leader hands over to another. */
    UNHEALTHY_SUCCESSOR_ACCEPTED,
    /** An instance that uses a copy of the database does not detect this, and competes in the election as usual. */
    COPIED_DATABASE_UNDETECTED,
    /**
     * The validity period that is reported to a client program is not persisted. After a crash, the restarted process
     * releases the term while the program still assumes that it is valid.
     */
    REPORTED_VALIDITY_NOT_RECORDED,
    /** A restart releases only the dead instance's current bid instead of all of its bids. */
    ONLY_THE_LAST_BID_RELEASED,
    /**
     * A process that starts in a copied runtime directory wrongly assumes that the process using the original has
     * crashed.
     */
    COPIED_DIRECTORY_TRUSTED,
    /** A process unlocks its runtime directory as soon as it is asked to stop. */
    LOCK_RELEASED_BEFORE_EXIT,
    /** A claim that waited for a lock does not see that the election was paused during the wait. */
    PAUSE_READ_BEFORE_A_WAIT,
    /** During a pause, only the reserved successor can claim a term, even after a graceful release. */
    PAUSE_BLOCKS_ALL_CLAIMS,
    /** A cordon takes effect only when the cordoned instance has polled for it. */
    CLAIM_IGNORES_CORDON,
    /** A cordon is reported as a rejection without a holder, so the candidate keeps the lease and retries. */
    CORDON_REPORTED_AS_VACANT,
    /** A step-down command applies to the current term instead of the term for which it was issued. */
    COMMAND_IGNORES_TERM,
    /** A claim relies on its own lease, and ignores a term whose holder uses the other lease store. */
    CLAIM_IGNORES_TERM_OF_OTHER_MODE,
    /**
     * PostgreSQL holds the lease as well as the term, but loses commits in a failover or has a clock that jumps ahead.
     * This is not a bug in the code. It demonstrates which guarantees depend on a second store.
     */
    ONLY_STORE_IS_UNRELIABLE,
    /** The status names the holder of the latest term as the leader even after that term has expired. */
    STATUS_IGNORES_TERM_EXPIRY,
    /** The status lists a crashed instance as a standby until its heartbeat is stale. */
    STATUS_WAITS_UNTIL_STALE,

    /** A session client measures its deadline from the response instead of from the request. */
    CLIENT_COUNTS_FROM_THE_RESPONSE,

    /** After an error, a session client closes its connection before its work has stopped. */
    CLIENT_CLOSES_ON_AN_ERROR,

    /** A session client announces its shutdown, and then sends no more requests while its work runs. */
    CLOSING_CLIENT_STOPS_RENEWING,
    /** A new leader knows only the instances with a recent heartbeat, which after an outage may be none. */
    ONLY_RECENT_HEARTBEATS_KNOWN,
    /** The leader ignores the replicas of Redis, and never forgets a silent instance instead. */
    LONG_MEMORY_INSTEAD_OF_REPLICAS,
    /** WAIT runs on a connection that has written nothing, so it counts every replica that the primary lists. */
    WAIT_ON_ANOTHER_CONNECTION,
    /** The row records no timeline, as in earlier releases. */
    PROMOTION_UNDETECTED,
    /** The timeline comes from the latest checkpoint, so it changes only some time after a promotion. */
    TIMELINE_FROM_CHECKPOINT,
    /** A renewal makes an inherited row current if the leader was trusted when it sent the request. */
    RENEWAL_SENT_BEFORE_PROMOTION_COUNTS,
    /** A claim on an inherited row skips terms, but does not wait. */
    SKIP_WITHOUT_WAIT,
    /** A claim does not wait if the inherited row is released. */
    NO_WAIT_AFTER_RELEASE,
    /** A second promotion does not start the wait again. */
    WAIT_FROM_FIRST_PROMOTION,
    /** The wait lasts only for the TTL of the row or of the caller. */
    WAIT_IGNORES_OTHER_TTLS,
    /** A claim on an inherited row waits, but skips no terms. */
    WAIT_WITHOUT_SKIP,
    /** The skip is the same however many promotions the row has missed. */
    SKIP_IGNORES_MISSED_TIMELINES,
    /** The skip is added to the term in Redis if that is higher than the row's. */
    SKIP_FROM_TERM_IN_REDIS,
    /** A Redis server without replicas vouches even after a restart. */
    UNREPLICATED_REDIS_ALWAYS_VOUCHES,
    /** Redis vouches although the leader rides through Redis outages. */
    REDIS_VOUCHES_FOR_LEADER_WITHOUT_LEASE,
    /** A leader hands over while its row is inherited. */
    HANDOVER_BEFORE_RENEWAL,
    /** Failures of the work are never saved in PostgreSQL. */
    FAILURES_KEPT_IN_MEMORY,
    /** A restarted process does not inherit the failures of its predecessor. */
    FAILURES_KEPT_UNDER_INSTANCE_ID
}
