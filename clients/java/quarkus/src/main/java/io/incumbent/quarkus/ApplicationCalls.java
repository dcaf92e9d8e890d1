package io.incumbent.quarkus;

import io.incumbent.client.TermStarted;
import io.quarkus.arc.ClientProxy;
import jakarta.enterprise.context.control.ActivateRequestContext;
import jakarta.enterprise.inject.spi.Bean;
import jakarta.enterprise.inject.spi.BeanManager;
import jakarta.inject.Singleton;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.Optional;

/** Calls the application from the session's threads, with a request context as in a scheduled method. */
@Singleton
@ActivateRequestContext
class ApplicationCalls {

    private final BeanManager beans;

    ApplicationCalls(BeanManager beans) {
        this.beans = beans;
    }

    /** Unlike {@code Event.fire}, this tells every observer to stop its work, even if an earlier one throws. */
    void publish(Object event) {
        var failures = new ArrayList<Throwable>();
        for (var observer : beans.resolveObserverMethods(event)) {
            try {
                if (!observer.isAsync()) {
                    observer.notify(event);
                }
            } catch (Throwable e) {
                if (event instanceof TermStarted) {
                    throw e;
                }
                failures.add(e);
            }
        }
        if (!failures.isEmpty()) {
            throw new IllegalStateException("An observer of TermStopping failed", failures.get(0));
        }
    }

    Optional<Object> invoke(Bean<?> bean, Method method) throws ReflectiveOperationException {
        var context = beans.createCreationalContext(bean);
        try {
            method.setAccessible(true);
            // A client proxy does not forward the package-private methods of a superclass in another package.
            var instance = ClientProxy.unwrap(beans.getReference(bean, Object.class, context));
            return Optional.ofNullable(method.invoke(instance));
        } finally {
            context.release();
        }
    }
}
