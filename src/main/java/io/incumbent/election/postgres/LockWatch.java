package io.incumbent.election.postgres;

import io.incumbent.election.FenceTimeout;
import io.incumbent.election.loop.WatchDuty;
import io.incumbent.election.postgres.ElectionConnections.LeadershipStoreException;
import io.incumbent.election.protocol.Timing;
import io.incumbent.platform.config.InstanceIdentity;
import io.incumbent.platform.database.locks.LockHolder;
import io.incumbent.platform.database.locks.LockInspector;
import io.incumbent.platform.database.locks.StallLimits;
import io.incumbent.platform.database.schema.DatabaseReadiness;
import io.incumbent.platform.database.schema.LockTimeouts;
import io.incumbent.platform.database.schema.SchemaConfig;
import io.incumbent.platform.logging.Diagnosis;
import io.incumbent.platform.logging.Log;
import io.incumbent.platform.loop.Loop;
import io.incumbent.platform.loop.Loops;
import io.incumbent.platform.time.Deadline;
import io.incumbent.platform.time.Ticker;
import jakarta.inject.Provider;
import jakarta.inject.Singleton;
import java.time.Duration;
import java.util.Optional;
import org.apache.commons.lang3.compare.ComparableUtils;

/**
 * Runs the {@link LockInspector} while this instance has the {@link WatchDuty}. A transaction of a lost host keeps its
 * locks and could delay the failover, so it must be terminated before the host's term expires. The {@link #timeBudget}
 * for that has two parts: one inspection {@link #interval}, to notice the transaction, and the time for which the
 * transaction may stall. That time is the <em>fence limit</em> for a fenced transaction, and the {@link #writeLimit}
 * for an unfenced write.
 */
@Singleton
public final class LockWatch {

    private static final Log LOG = Log.of(LockWatch.class);

    private final ElectionConnections connections;
    private final DatabaseReadiness database;
    private final Provider<WatchDuty> duty;
    private final Ticker ticker;
    private final Duration interval;
    private final Duration lead;
    private final Duration retryDelay;
    private final LockInspector inspector;
    private final Loop loop;

    private Duration delay = LockInspector.SHORT_INTERVAL;
    private volatile Optional<LockHolder> blocker = Optional.empty();
    private volatile boolean stopped;

    /** @param duty is created with the election, which needs this class */
    public LockWatch(
            ElectionConnections connections,
            DatabaseReadiness database,
            InstanceIdentity identity,
            Timing timing,
            FenceTimeout fence,
            SchemaConfig schema,
            Provider<WatchDuty> duty,
            Ticker ticker,
            Loops loops) {
        this.connections = connections;
        this.database = database;
        this.duty = duty;
        this.ticker = ticker;
        this.interval = interval(timing, fence.limit());
        this.lead = writeLimit(timing, fence.limit()).plus(Timing.TAKEOVER_ALLOWANCE);
        this.retryDelay = ComparableUtils.max(timing.callTimeout(), LockInspector.SHORT_INTERVAL);
        var limits = StallLimits.forInstance(
                fence.limit(), writeLimit(timing, fence.limit()), LockTimeouts.stallLimit(schema, timing.trust()));
        this.inspector = new LockInspector(identity.group(), limits, ticker);
        this.loop = loops.create("lock-watch", Loop.Work.CALLS_STORES);
    }

    /** Returns the time between inspections: the renew interval, or less if the fence limit leaves less time. */
    static Duration interval(Timing timing, Duration fenceLimit) {
        var spare = timeBudget(timing).minus(fenceLimit);
        return ComparableUtils.max(ComparableUtils.min(spare, timing.renewInterval()), LockInspector.SHORT_INTERVAL);
    }

    /** Returns how long an unfenced write may stall: the rest of the budget, but at least the fence limit. */
    static Duration writeLimit(Timing timing, Duration fenceLimit) {
        return ComparableUtils.max(timeBudget(timing).minus(interval(timing, fenceLimit)), fenceLimit);
    }

    /** In the worst case, a host is lost just before a renewal, when one renew interval of its TTL has passed. */
    private static Duration timeBudget(Timing timing) {
        return timing.ttl().minus(timing.renewInterval()).minus(Timing.TAKEOVER_ALLOWANCE);
    }

    public void start() {
        Thread.ofVirtual().name("lock-watch").start(() -> loop.run(() -> !stopped, this::awaitAndInspect));
    }

    public void stop() {
        stopped = true;
        loop.wake();
    }

    /** Describes a transaction that holds a lock that this instance's claim needs, and could not be ended. */
    public Optional<Diagnosis> blocker() {
        return blocker.map(LockHolder::diagnosis);
    }

    private void awaitAndInspect() throws InterruptedException {
        loop.await(delay);
        if (stopped || !database.isReady()) {
            return;
        }
        // A stall that has only just begun is overlooked, and must still be noticed within the interval. The shorter
        // period also keeps the inspections from always missing a blocked statement that repeats every renew interval.
        var nextRegularRun = Deadline.after(interval.minus(LockInspector.MIN_WAIT), ticker.nanos());
        var offDutyUntil = duty.get().beginsAt(lead, ticker.nanos());
        if (offDutyUntil.isPresent() && blocker.isEmpty()) {
            delay = offDutyUntil.get().earlier(nextRegularRun).remaining(ticker.nanos());
            return;
        }
        try {
            var result = connections.runWithoutQueueing(inspector::inspect);
            blocker = result.blocker();
            var nextRun = result.dueAt().orElse(nextRegularRun).earlier(nextRegularRun);
            delay = nextRun.remaining(ticker.nanos());
        } catch (LeadershipStoreException e) {
            // The election logs outages.
            LOG.debug("failed to inspect the locks in PostgreSQL", e);
            blocker = Optional.empty();
            delay = retryDelay;
        }
    }
}
