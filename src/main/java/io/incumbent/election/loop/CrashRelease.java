package io.incumbent.election.loop;

import io.incumbent.election.Bid;
import io.incumbent.election.protocol.Role;
import io.incumbent.election.protocol.Timing;
import io.incumbent.election.restart.RuntimeDirectory;
import io.incumbent.election.store.ElectionStores;
import io.incumbent.election.store.StoreCalls.CallKind;
import io.incumbent.platform.logging.Log;
import io.incumbent.platform.logging.LogMessage;
import io.incumbent.platform.time.Deadline;
import io.incumbent.platform.time.Ticker;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.apache.commons.lang3.compare.ComparableUtils;

/**
 * Releases the lease and the term of crashed processes that used this runtime directory.
 *
 * <p>A crashed instance never comes back, so it is safe for the release to be late, repeated or unacknowledged. After
 * the release, PostgreSQL rejects any request that the instance sent before it crashed. A delayed bid can still acquire
 * a free lease in Redis, but that lease is never renewed and expires.
 */
public final class CrashRelease implements PeriodicTask {

    private static final Log LOG = Log.of(CrashRelease.class);

    /** An instance may send each store ten requests per second. This leaves most of them for the election. */
    private static final Duration MIN_RETRY_INTERVAL = Duration.ofMillis(500);

    private final Timing timing;
    private final ElectionStores stores;
    private final RuntimeDirectory directory;
    private final Deadline never;
    private volatile Deadline retryAt;

    public CrashRelease(Timing timing, ElectionStores stores, Ticker ticker, RuntimeDirectory directory) {
        this.timing = timing;
        this.stores = stores;
        this.directory = directory;
        long now = ticker.nanos();
        this.never = Deadline.after(Deadline.MAX_DELAY, now);
        this.retryAt = new Deadline(now);
    }

    @Override
    public Deadline dueAt() {
        return directory.crashedInstances().isEmpty()
                ? never
                : directory.releaseAt().later(retryAt);
    }

    /**
     * Releases the term before the lease, so that the next lease holder finds the term free. Retries stop after twice
     * the TTL, when both have expired anyway.
     */
    @Override
    public void run(Role role, long now) {
        var giveUpAt = Deadline.after(
                timing.ttl().multipliedBy(2), directory.releaseAt().nanos());
        var nextAttempt =
                Deadline.after(ComparableUtils.max(timing.renewInterval().dividedBy(3), MIN_RETRY_INTERVAL), now);
        retryAt = giveUpAt.hasPassed(now) ? never : nextAttempt;
        var instances = directory.crashedInstances();
        stores.execute(CallKind.TERM, () -> stores.terms().releaseCrashed(instances), () -> releaseLease(instances));
    }

    private void releaseLease(List<String> instances) {
        stores.execute(
                CallKind.LEASE,
                () -> instances.forEach(instance ->
                        stores.lease().release(Bid.allOf(instance), Optional.empty(), timing.callTimeout())),
                () -> onReleased(instances));
    }

    private void onReleased(List<String> instances) {
        directory.markReleased(instances);
        LOG.info(LogMessage.of("released any lease and term still held by previous processes that used"
                        + " this runtime directory")
                .with("instances", String.join(",", instances)));
    }
}
