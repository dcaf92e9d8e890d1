package io.incumbent.quarkus;

import io.incumbent.client.LeaderGate;
import io.incumbent.client.Session;
import io.quarkus.arc.DefaultBean;
import io.quarkus.runtime.ShutdownEvent;
import io.quarkus.runtime.StartupEvent;
import jakarta.annotation.Priority;
import jakarta.enterprise.event.Observes;
import jakarta.enterprise.inject.Produces;
import jakarta.inject.Singleton;
import jakarta.interceptor.Interceptor;
import java.util.Optional;
import java.util.function.Function;
import org.eclipse.microprofile.config.Config;

/** Attaches after the application's own startup observers, and detaches before its shutdown observers. */
@Singleton
class SessionLifecycle {

    private final GatedMethods methods;

    SessionLifecycle(GatedMethods methods) {
        this.methods = methods;
    }

    /** An application that produces its own session, such as one for another group, keeps injecting that one. */
    @Produces
    @Singleton
    @DefaultBean
    Session session() {
        return methods.gate().session();
    }

    void attach(@Observes @Priority(Interceptor.Priority.PLATFORM_AFTER) StartupEvent event, Config config) {
        methods.declareSchedules();
        Function<String, Optional<String>> properties = key -> config.getOptionalValue(key, String.class);
        if (methods.needsSession() || LeaderGate.isConfigured(properties)) {
            methods.gate().attachWithProperties(properties);
        }
    }

    void detach(@Observes @Priority(Interceptor.Priority.PLATFORM_BEFORE) ShutdownEvent event) {
        methods.gate().close();
    }
}
