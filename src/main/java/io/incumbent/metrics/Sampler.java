package io.incumbent.metrics;

import io.incumbent.election.Leadership;
import io.incumbent.election.history.WorkSnapshot;
import io.incumbent.platform.config.InstanceIdentity;
import io.incumbent.platform.database.connection.PoolExhaustedException;
import io.incumbent.platform.database.query.BackgroundQueries;
import io.incumbent.platform.database.sql.TransactionLimits;
import io.incumbent.platform.logging.Log;
import io.incumbent.platform.loop.Loop;
import io.incumbent.platform.loop.Loops;
import jakarta.inject.Singleton;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * Periodically queries PostgreSQL for the values that are not kept in memory. Every instance samples the failures of
 * the work, and the leader also samples the queue depth and the known instances. Scrapes return the most recent sample,
 * so they add no load to the database.
 *
 * <p>This does not use the Quarkus scheduler, which stalls after the wall clock is set back. The gauges would then
 * expire, and the alerts that depend on them could not fire.
 */
@Singleton
public final class Sampler {

    private static final Log LOG = Log.of(Sampler.class);

    private static final Duration INTERVAL = Duration.ofSeconds(5);

    /** The first sample is taken early, because an instance whose program fails may run for only a few seconds. */
    private static final Duration INITIAL_INTERVAL = Duration.ofSeconds(1);

    /** After this time, a sample that has not completed is reported as hung. */
    private static final Duration MAX_SAMPLE_TIME = Duration.ofMinutes(10);

    private static final TransactionLimits LIMITS = new TransactionLimits(Duration.ofSeconds(1));

    private final Leadership leadership;
    private final BackgroundQueries queries;
    private final InstanceIdentity identity;
    private final SampleMeters meters;
    private final WorkMeter workMeter;
    private final FailoverMeters failoverMeters;
    private final Loop loop;
    private final CountDownLatch stopped = new CountDownLatch(1);
    private Duration interval = INITIAL_INTERVAL;

    private record Sample(Optional<QueueSample> queue, WorkSnapshot work) {}

    Sampler(
            Leadership leadership,
            BackgroundQueries queries,
            InstanceIdentity identity,
            SampleMeters meters,
            WorkMeter workMeter,
            FailoverMeters failoverMeters,
            Loops loops) {
        this.leadership = leadership;
        this.queries = queries;
        this.identity = identity;
        this.meters = meters;
        this.workMeter = workMeter;
        this.failoverMeters = failoverMeters;
        this.loop = loops.create("maintenance-Sampler", Loop.Work.CALLS_STORES);
    }

    public void start() {
        Thread.ofVirtual().name("sampler").start(() -> loop.run(this::awaitNextSample, this::sample));
    }

    /** Returns immediately, without waiting for a query in progress. */
    public void stop() {
        stopped.countDown();
    }

    /** Waits until the next sample is due. Returns false if the sampler was stopped in the meantime. */
    private boolean awaitNextSample() throws InterruptedException {
        loop.expectProgressWithin(INTERVAL.plus(MAX_SAMPLE_TIME));
        return !stopped.await(interval.toNanos(), TimeUnit.NANOSECONDS);
    }

    private void sample() {
        if (!identity.isRegistered()) {
            return;
        }
        interval = INTERVAL;
        boolean isLeader = leadership.term().isPresent();
        failoverMeters.update();
        if (!isLeader) {
            meters.clear();
        }
        try {
            // This also keeps a standby's connection open, so that its next request does not wait for a login.
            var sample = queries.run(connection -> read(connection, isLeader));
            sample.queue().ifPresent(meters::update);
            workMeter.update(sample.work());
        } catch (SQLException | PoolExhaustedException e) {
            // DEBUG is enough, because the election reports database outages and the previous sample expires.
            LOG.debug("failed to sample the metrics", e);
        }
    }

    /** Reads everything in one transaction, because each transaction costs four additional statements. */
    private Sample read(Connection connection, boolean isLeader) throws SQLException {
        LIMITS.begin(connection);
        return new Sample(
                isLeader ? Optional.of(QueueSample.read(connection, identity.group())) : Optional.empty(),
                WorkSnapshot.read(connection, identity.group()));
    }
}
