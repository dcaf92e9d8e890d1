package io.incumbent.spring;

import io.incumbent.client.LeaderGate;
import java.util.Optional;
import java.util.function.Function;
import org.springframework.beans.factory.BeanNameAware;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.SmartLifecycle;

/** Attaches the session after the other components have started, and detaches it before they stop. */
final class SessionLifecycle implements SmartLifecycle, BeanNameAware {

    private final GatedMethods methods;
    private final ConfigurableApplicationContext context;
    private volatile boolean running;

    SessionLifecycle(GatedMethods methods, ConfigurableApplicationContext context) {
        this.methods = methods;
        this.context = context;
    }

    /** Listener containers are also in the last phase, in which only dependencies determine the order. */
    @Override
    public void setBeanName(String name) {
        for (var other : context.getBeanNamesForType(SmartLifecycle.class, false, false)) {
            if (!other.equals(name)) {
                context.getBeanFactory().registerDependentBean(other, name);
            }
        }
    }

    @Override
    public void start() {
        methods.discover(context.getBeanFactory());
        Function<String, Optional<String>> properties =
                key -> Optional.ofNullable(context.getEnvironment().getProperty(key));
        if (methods.needsSession(context.getBeanFactory()) || LeaderGate.isConfigured(properties)) {
            methods.gate().attachWithProperties(properties);
        }
        running = true;
    }

    @Override
    public void stop() {
        methods.gate().close();
        running = false;
    }

    @Override
    public boolean isRunning() {
        return running;
    }
}
