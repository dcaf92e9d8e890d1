package io.incumbent.spring;

import io.incumbent.client.TermStarted;
import io.incumbent.client.TermStopping;
import java.util.Objects;
import java.util.concurrent.CountDownLatch;
import org.springframework.context.event.EventListener;
import org.springframework.jms.config.JmsListenerEndpointRegistry;
import org.springframework.jms.listener.DefaultMessageListenerContainer;
import org.springframework.stereotype.Component;

/** The README's recipe for message listeners. */
@Component
class LeaderListeners {

    private final JmsListenerEndpointRegistry registry;

    LeaderListeners(JmsListenerEndpointRegistry registry) {
        this.registry = registry;
    }

    @EventListener(TermStarted.class)
    void start() {
        if (!orders().isActive()) {
            orders().initialize();
        }
        orders().start();
    }

    @EventListener(TermStopping.class)
    void stop() throws InterruptedException {
        var stopped = new CountDownLatch(1);
        orders().stop(stopped::countDown);
        stopped.await(); // Waits for the messages in progress.
        orders().shutdown(); // Returns the prefetched messages to the broker.
    }

    private DefaultMessageListenerContainer orders() {
        return (DefaultMessageListenerContainer) Objects.requireNonNull(registry.getListenerContainer("orders"));
    }
}
