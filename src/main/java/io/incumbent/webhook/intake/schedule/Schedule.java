package io.incumbent.webhook.intake.schedule;

import io.incumbent.platform.time.CronTimes;
import io.incumbent.platform.time.Deadline;
import io.incumbent.schedule.CronSchedule;
import io.incumbent.schedule.Task;
import io.incumbent.schedule.Task.CatchUp;
import io.incumbent.webhook.intake.schedule.SchedulesConfig.Concurrency;
import io.quarkus.runtime.configuration.ConfigurationException;
import java.time.DateTimeException;
import java.time.ZoneId;
import java.util.Optional;

/** Turns the settings of a schedule into a task for the scheduler. */
final class Schedule {

    private Schedule() {}

    /**
     * @param maxStarts how many of the schedule's signals fit into one transaction
     * @throws ConfigurationException if the cron expression or the time zone is invalid
     */
    static Task of(String name, SchedulesConfig.Entry config, int maxStarts) {
        var catchUp = switch (config.missed()) {
            case SKIP -> new CatchUp.WithinTerm();
            case ONCE -> new CatchUp.Latest(Deadline.MAX_DELAY);
            case ALL -> new CatchUp.All();
        };
        var schedule = new CronSchedule(config.cron(), parseCron(name, config.cron(), parseZone(name, config.zone())));
        boolean exclusive = config.concurrency() == Concurrency.FORBID;
        return new Task(name, schedule, catchUp, exclusive, maxStarts, /* definition= */ "", Optional.empty());
    }

    private static CronTimes parseCron(String name, String cron, ZoneId zone) {
        try {
            return CronTimes.parse(cron, zone);
        } catch (IllegalArgumentException e) {
            throw new ConfigurationException(
                    ("incumbent.schedules.%s.cron is '%s', which is not a valid cron"
                                    + " expression: %s. The fields are minute, hour, day of month,"
                                    + " month and day of week, for example 0 6 * * MON-FRI.")
                            .formatted(name, cron, e.getMessage()),
                    e);
        }
    }

    private static ZoneId parseZone(String name, String text) {
        try {
            return ZoneId.of(text);
        } catch (DateTimeException e) {
            throw new ConfigurationException(
                    "incumbent.schedules.%s.zone is '%s', but it must be a time zone name, for example Europe/Berlin"
                            .formatted(name, text),
                    e);
        }
    }
}
