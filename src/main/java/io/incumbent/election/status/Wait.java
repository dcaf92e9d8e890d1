package io.incumbent.election.status;

import java.time.Duration;
import java.util.Locale;
import java.util.Optional;

/**
 * A condition that prevents this instance from joining the election or becoming the leader. It is normal for a standby
 * to wait while another instance is the leader, so that is not reported as a condition.
 *
 * @param remaining the time until the condition clears automatically, or empty if that is not known
 */
public record Wait(Code code, String detail, Optional<Duration> remaining) {

    /** The kind of condition. The API exposes these names in lowercase. */
    public enum Code {
        DATABASE,
        REGISTRATION,
        /** The application is unhealthy or has no session. */
        APPLICATION,
        /** The workload may still have a pod without Incumbent. */
        ADOPTION,
        OPERATOR,
        PAUSED,
        /** This instance holds the term, but its validity period has expired. */
        RENEWAL,
        REDIS_UNREACHABLE,
        DATABASE_UNREACHABLE,
        /** This instance needs a lock that is held by a transaction that this instance cannot terminate. */
        DATABASE_LOCKED,
        /** PostgreSQL responds, but the new connection that is needed to verify a term cannot be opened. */
        READ_BACK_UNREACHABLE,
        /** This instance was granted terms that it could not verify. */
        CANDIDACY,
        /** A deployment with a different database uses the same group on the same Redis server. */
        OTHER_DATABASE,
        /** The lease was written by another program, or the term never expires and has no valid TTL. */
        IMPOSSIBLE_RECORD,
        /** A promoted PostgreSQL replica may lack the latest term, and that term's leader may still be active. */
        PROMOTION,
        /** Another bid holds the lease but has no term yet. */
        LEASE,
        /** Another bid holds the term but not the lease. */
        TERM;

        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT);
        }
    }
}
