package io.incumbent.webhook.intake.schedule;

import io.incumbent.election.Leadership;
import io.incumbent.platform.config.InstanceIdentity;
import io.incumbent.platform.database.connection.ConnectionPool;
import io.incumbent.platform.logging.Log;
import io.incumbent.platform.loop.Loop.Work;
import io.incumbent.platform.loop.Loops;
import io.incumbent.platform.time.Ticker;
import io.incumbent.schedule.Scheduler;
import io.incumbent.schedule.SchedulerLoop;
import jakarta.inject.Singleton;

/** Runs the scheduler for {@link ScheduledSignals}, if any schedule is configured. */
@Singleton
public final class ScheduledSignalsLoop {

    private final ScheduledSignals signals;
    private final SchedulerLoop loop;

    ScheduledSignalsLoop(
            ScheduledSignals signals,
            Leadership leadership,
            ConnectionPool connections,
            InstanceIdentity identity,
            Ticker ticker,
            Loops loops) {
        this.signals = signals;
        this.loop = new SchedulerLoop(
                new Scheduler(signals, leadership, connections, identity, ticker, Log.of(ScheduledSignals.class)),
                loops.create("maintenance-ScheduledSignals", Work.CALLS_STORES));
    }

    public void start() {
        if (!signals.tasks().tasks().isEmpty()) {
            loop.start();
        }
    }

    public void stop() {
        loop.stop();
    }
}
