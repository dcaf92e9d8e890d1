package io.incumbent.platform.database.locks;

import java.time.Duration;
import java.util.Optional;

/** Decides how long a PostgreSQL backend that holds a lock may wait for a stalled client before it is terminated. */
@FunctionalInterface
public interface StallLimits {

    /**
     * Returns the limit, or empty if the holder must not be terminated.
     *
     * @param blocking whether the transaction has been seen in the way of this group or of a migration
     */
    Optional<Duration> of(LockHolder.Kind kind, boolean blocking);

    /** Returns the limits that a running instance enforces on lock holders. */
    static StallLimits forInstance(Duration fence, Duration write, Duration migration) {
        return (kind, blocking) -> switch (kind) {
            case LockHolder.Fenced _ -> Optional.of(fence);
            case LockHolder.FencedApplication(var limit) -> Optional.of(limit).filter(Duration::isPositive);
            case LockHolder.Migration(var locksTables) -> locksTables ? Optional.of(migration) : Optional.empty();
            // A body transfer has a limit even if it blocks no statement. If its client abandoned it, it would
            // otherwise block later migrations and occupy a pooler's connection indefinitely.
            case LockHolder.Transfer _ -> Optional.of(blocking ? write : BodyTransfer.LIMIT);
            case LockHolder.Exchange _ -> Optional.of(write);
            case LockHolder.Writer _ -> blocking ? Optional.of(write) : Optional.empty();
            case LockHolder.Maintenance _ -> Optional.empty();
        };
    }

    /** Returns the limits that a process enforces on lock holders while it waits for the schema lock. */
    static StallLimits forSchemaLock(Duration migration) {
        return (kind, _) -> kind instanceof LockHolder.Migration ? Optional.of(migration) : Optional.empty();
    }
}
