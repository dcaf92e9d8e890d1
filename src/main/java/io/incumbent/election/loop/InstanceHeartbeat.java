package io.incumbent.election.loop;

import io.incumbent.election.eligibility.Advertisement;
import io.incumbent.election.protocol.Role;
import io.incumbent.election.protocol.Timing;
import io.incumbent.election.store.ElectionStores;
import io.incumbent.election.store.StoreCalls.CallKind;
import io.incumbent.platform.time.Deadline;
import io.incumbent.platform.time.Ticker;
import java.time.Duration;
import java.util.Optional;
import org.apache.commons.lang3.compare.ComparableUtils;

/**
 * Writes the instance heartbeat, which shows that this instance is alive and whether it is eligible as a successor. The
 * heartbeat is written periodically and whenever the {@link Advertisement} changes. A change is retried until
 * PostgreSQL has stored it.
 */
public final class InstanceHeartbeat implements PeriodicTask {

    /** Limits the write rate when the eligibility changes in quick succession. */
    private static final Duration MIN_INTERVAL = Duration.ofMillis(100);

    /**
     * How long a leader waits before it publishes a change. Its work starts and stops during a change of leader, and a
     * concurrent write would delay that change by competing for the connection and for the instance's row.
     */
    private static final Duration LEADER_DELAY = Duration.ofMillis(50);

    private final Timing timing;
    private final Advertisement advertisement;
    private final ElectionStores stores;
    private final Duration interval;
    private volatile long lastAttemptAt;
    private volatile long attemptedVersion = -1;
    private volatile long writtenVersion = -1;
    private volatile boolean lastWriteFailed;
    private Optional<Deadline> delayedUntil = Optional.empty();

    public InstanceHeartbeat(
            Timing timing, Advertisement advertisement, ElectionStores stores, Ticker ticker, Duration interval) {
        this.timing = timing;
        this.advertisement = advertisement;
        this.stores = stores;
        this.interval = interval;
        this.lastAttemptAt = ticker.nanos() - MIN_INTERVAL.toNanos();
    }

    @Override
    public Deadline dueAt() {
        return delayedUntil.orElseGet(() -> Deadline.after(nextDelay(advertisement.version()), lastAttemptAt));
    }

    private Duration nextDelay(long version) {
        if (writtenVersion == version) {
            // Retry a failed write early, because the status reports PostgreSQL as unreachable until one succeeds.
            return lastWriteFailed ? ComparableUtils.min(timing.renewInterval(), interval) : interval;
        }
        // A change has not been stored. Retry it once per renew interval, unless this is its first attempt.
        return attemptedVersion == version ? timing.renewInterval() : MIN_INTERVAL;
    }

    @Override
    public void run(Role role, long now) {
        long version = advertisement.version();
        boolean isNewChange = delayedUntil.isEmpty() && version != attemptedVersion;
        if (isNewChange && shouldDelayChange(role)) {
            delayedUntil = Optional.of(Deadline.after(LEADER_DELAY, now));
            return;
        }
        delayedUntil = Optional.empty();
        lastAttemptAt = now;
        attemptedVersion = version;
        stores.attempt(CallKind.TERM, stores.terms()::writeHeartbeat, written -> {
            lastWriteFailed = !written;
            if (written) {
                writtenVersion = version;
            }
        });
    }

    /** A handover message is never delayed, because a peer is waiting for it. */
    private boolean shouldDelayChange(Role role) {
        return advertisement.handoverMessage().isEmpty()
                && (role instanceof Role.Leader || role instanceof Role.SteppingDown);
    }
}
