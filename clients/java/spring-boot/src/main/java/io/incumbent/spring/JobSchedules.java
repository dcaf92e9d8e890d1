package io.incumbent.spring;

import java.lang.reflect.Method;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.config.EmbeddedValueResolver;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.annotation.ScheduledAnnotationBeanPostProcessor;
import org.springframework.scheduling.annotation.Schedules;

/** Reads the {@code @Scheduled} annotations of a method as Spring's scheduler does. */
final class JobSchedules {

    private JobSchedules() {}

    /** Returns whether the method has schedules, but the scheduler runs none of them. */
    static boolean isSwitchedOff(ConfigurableListableBeanFactory beans, Method method) {
        var schedules = AnnotatedElementUtils.getMergedRepeatableAnnotations(method, Scheduled.class, Schedules.class);
        if (schedules.isEmpty()) {
            return false;
        }
        boolean schedulingEnabled =
                beans.getBeanNamesForType(ScheduledAnnotationBeanPostProcessor.class, false, false).length > 0;
        var resolver = new EmbeddedValueResolver(beans);
        return !schedulingEnabled
                || schedules.stream()
                        .allMatch(it -> Scheduled.CRON_DISABLED.equals(resolver.resolveStringValue(it.cron())));
    }
}
