package io.incumbent.quarkus;

import io.incumbent.client.LeaderGate;
import io.incumbent.client.LeaderOnlyMethods;
import io.quarkus.runtime.ShutdownEvent;
import io.quarkus.runtime.StartupEvent;
import jakarta.annotation.Priority;
import jakarta.enterprise.event.Observes;
import jakarta.enterprise.inject.Any;
import jakarta.enterprise.inject.spi.BeanManager;
import jakarta.inject.Singleton;
import jakarta.interceptor.Interceptor;
import java.nio.file.Path;
import java.util.Arrays;
import org.eclipse.microprofile.config.Config;

/** Attaches after the application's own startup observers, and detaches before its shutdown observers. */
@Singleton
class SessionLifecycle {

    private final LeaderGate gate = new LeaderGate();

    LeaderGate gate() {
        return gate;
    }

    void attach(
            @Observes @Priority(Interceptor.Priority.PLATFORM_AFTER) StartupEvent event,
            BeanManager beans,
            Config config) {
        for (var bean : beans.getBeans(Object.class, Any.Literal.INSTANCE)) {
            for (Class<?> type = bean.getBeanClass(); type != null; type = type.getSuperclass()) {
                Arrays.stream(type.getDeclaredMethods())
                        .filter(method -> method.isAnnotationPresent(LeaderOnly.class))
                        .forEach(LeaderOnlyMethods::validate);
            }
        }
        gate.attach(config.getOptionalValue("incumbent.application.socket", String.class)
                .map(Path::of));
    }

    void detach(@Observes @Priority(Interceptor.Priority.PLATFORM_BEFORE) ShutdownEvent event) {
        gate.close();
    }
}
