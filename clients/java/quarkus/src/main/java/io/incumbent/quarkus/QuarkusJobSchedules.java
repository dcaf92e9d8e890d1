package io.incumbent.quarkus;

import io.quarkus.scheduler.Scheduled;
import io.quarkus.scheduler.Scheduler;
import io.quarkus.scheduler.common.runtime.util.SchedulerUtils;
import jakarta.inject.Singleton;
import java.lang.reflect.Method;
import java.util.List;

/** Reads the {@code @Scheduled} annotations of a method as the Quarkus scheduler does. */
@Singleton
@RequiresClass("io.quarkus.scheduler.runtime.SimpleScheduler")
class QuarkusJobSchedules implements JobSchedules {

    private final Scheduler scheduler;

    QuarkusJobSchedules(Scheduler scheduler) {
        this.scheduler = scheduler;
    }

    @Override
    public boolean isSwitchedOff(Method method) {
        var schedules = List.of(method.getAnnotationsByType(Scheduled.class));
        return !schedules.isEmpty()
                && (!scheduler.isRunning() || schedules.stream().allMatch(this::isOffOrPaused));
    }

    private boolean isOffOrPaused(Scheduled schedule) {
        var expression = schedule.cron().isEmpty() ? schedule.every() : schedule.cron();
        return SchedulerUtils.isOff(SchedulerUtils.lookUpPropertyValue(expression))
                || scheduler.isPaused(schedule.identity());
    }
}
