package io.incumbent.platform.database.schema;

import java.time.Duration;

/**
 * How long each attempt to migrate may wait for a table lock, and how long it may keep its locks without progress.
 *
 * <p>A waiting migration blocks lease renewals. The regular wait is therefore shorter than the renewal timeout, so that
 * attempts cannot make several renewals in a row fail. Every fourth attempt uses the extended wait, because PostgreSQL
 * cancels an autovacuum that holds the lock only after {@code deadlock_timeout}, which is one second by default.
 *
 * @param stall how long the holder of the schema lock may be idle while it blocks others; see {@link #stallLimit}
 */
public record LockTimeouts(Duration regular, Duration extended, Duration stall) {

    private static final int ATTEMPTS_PER_EXTENDED_WAIT = 4;

    private static final Duration DEFAULT_IDLE_LIMIT = Duration.ofSeconds(30);

    /** A starting JVM with little CPU time needs seconds between some statements. */
    private static final Duration MIN_STALL_LIMIT = Duration.ofSeconds(5);

    /** Returns how long the holder of the schema lock may be idle while it blocks no other process. */
    static Duration idleLimit(SchemaConfig config) {
        return config.lockHolderIdleTimeout().orElse(DEFAULT_IDLE_LIMIT);
    }

    /** Returns how long the holder of the schema lock may be idle while it blocks other processes. */
    public static Duration stallLimit(SchemaConfig config, Duration leadershipValidity) {
        long millis = Math.clamp(
                leadershipValidity.toMillis() / 2, MIN_STALL_LIMIT.toMillis(), DEFAULT_IDLE_LIMIT.toMillis());
        return config.lockHolderIdleTimeout().orElse(Duration.ofMillis(millis));
    }

    /** Returns how long an attempt may wait for a table lock. Attempts are numbered from 1. */
    Duration forAttempt(int attempt) {
        return attempt % ATTEMPTS_PER_EXTENDED_WAIT == 0 ? extended : regular;
    }
}
