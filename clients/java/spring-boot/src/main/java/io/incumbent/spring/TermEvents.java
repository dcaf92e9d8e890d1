package io.incumbent.spring;

import io.incumbent.client.TermStopping;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.context.ApplicationListener;
import org.springframework.context.PayloadApplicationEvent;
import org.springframework.context.event.SimpleApplicationEventMulticaster;
import org.springframework.context.support.AbstractApplicationContext;

/**
 * Delivers the start and stop events. The application's own multicaster is unsuitable, because it can be asynchronous,
 * and because a listener that throws would keep the remaining ones from stopping their work.
 */
final class TermEvents implements Consumer<Object> {

    private final AbstractApplicationContext context;
    private final ConfigurableListableBeanFactory beans;

    TermEvents(AbstractApplicationContext context) {
        this.context = context;
        this.beans = context.getBeanFactory();
    }

    @Override
    public void accept(Object event) {
        var failures = new ArrayList<Throwable>();
        var multicaster = new SimpleApplicationEventMulticaster(beans);
        if (event instanceof TermStopping) {
            multicaster.setErrorHandler(failures::add);
        }
        List.copyOf(context.getApplicationListeners()).forEach(multicaster::addApplicationListener);
        for (var name : beans.getBeanNamesForType(ApplicationListener.class, true, false)) {
            multicaster.addApplicationListenerBean(name);
        }
        multicaster.multicastEvent(new PayloadApplicationEvent<>(context, event));
        if (!failures.isEmpty()) {
            throw new IllegalStateException("A listener of TermStopping failed", failures.get(0));
        }
    }
}
