package io.incumbent.election.loop;

import java.time.Duration;
import java.util.Optional;

/** Reports the health of the {@link ElectionLoop}, and of the database as observed by the election. */
public interface LoopHealth {

    /** Returns the time since the last completed iteration. It is well below two seconds unless the loop is stuck. */
    Duration sinceLastIteration();

    /** Returns whether this instance has registered its ID, which is required before it can bid. */
    boolean isRegistered();

    /**
     * Returns how long the election's calls to PostgreSQL have been failing, or empty if the last call succeeded or no
     * call has been made yet.
     */
    Optional<Duration> databaseUnresponsiveFor();
}
