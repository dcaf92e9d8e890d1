package io.incumbent.webhook.dispatch;

import io.incumbent.platform.logging.OutageLog;
import io.incumbent.platform.time.Ticker;
import io.incumbent.webhook.dispatch.queue.QueueMaintenance;
import java.sql.SQLException;
import java.util.concurrent.Executor;

/** Runs {@link QueueMaintenance} after claims, and notifies the {@link ClaimSchedule} of signals that become due. */
final class MaintenanceRunner {

    private final QueueMaintenance maintenance;
    private final ClaimSchedule schedule;
    private final OutageLog outages;
    private final Ticker ticker;
    private final Executor threads;
    private final Runnable onScheduleChanged;

    MaintenanceRunner(
            QueueMaintenance maintenance,
            ClaimSchedule schedule,
            OutageLogs outageLogs,
            Ticker ticker,
            Executor threads,
            Runnable onScheduleChanged) {
        this.maintenance = maintenance;
        this.schedule = schedule;
        this.outages = outageLogs.create("queue maintenance");
        this.ticker = ticker;
        this.threads = threads;
        this.onScheduleChanged = onScheduleChanged;
    }

    /**
     * Runs queue maintenance if it is due. Otherwise, if the queue is not under load, schedules a claim for the time at
     * which maintenance becomes due.
     */
    void startOrSchedule(boolean underLoad) {
        var delay = maintenance.tryReserveRun(underLoad);
        if (delay.isZero()) {
            threads.execute(this::run);
        } else if (!underLoad) {
            schedule.wakeAfter(delay, ticker.nanos());
        }
    }

    private void run() {
        try {
            var result = maintenance.run();
            if (result.unblocked() > 0) {
                schedule.wake();
            }
            result.nextDue().ifPresent(due -> schedule.wakeAfter(due, ticker.nanos()));
            outages.recordSuccess();
        } catch (SQLException | RuntimeException | Error e) {
            outages.recordFailure(e);
        } finally {
            onScheduleChanged.run();
        }
    }
}
