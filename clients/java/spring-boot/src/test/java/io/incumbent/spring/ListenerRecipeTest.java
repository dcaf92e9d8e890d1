package io.incumbent.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.incumbent.client.Session;
import io.incumbent.client.TermStarted;
import io.incumbent.client.testing.RealInstance;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.springframework.context.annotation.Lazy;
import org.springframework.context.event.EventListener;
import org.springframework.core.annotation.Order;
import org.springframework.jms.annotation.JmsListener;
import org.springframework.jms.config.JmsListenerEndpointRegistry;
import org.springframework.jms.core.JmsTemplate;

@Timeout(300)
class ListenerRecipeTest {

    private record Delivery(int order, long term) {}

    private static final List<Delivery> RECEIVED = new CopyOnWriteArrayList<>();

    /** Gives up the term at every seventh order, while the following ones are prefetched. */
    @Lazy(false)
    static class Orders {
        private final Session session;
        private final JmsListenerEndpointRegistry registry;
        private final AtomicLong term = new AtomicLong();

        Orders(Session session, JmsListenerEndpointRegistry registry) {
            this.session = session;
            this.registry = registry;
        }

        @Order(0)
        @EventListener
        void start(TermStarted event) {
            term.set(event.term().number());
        }

        @JmsListener(id = "orders", destination = "orders")
        void receive(int order) {
            if (order % 7 == 6) {
                session.currentTerm().orElseThrow().fail(new IllegalStateException("ended by the test"));
                await().atMost(RealInstance.TIMEOUT).until(() -> !registry.isRunning());
            }
            RECEIVED.add(new Delivery(order, term.get()));
        }
    }

    @Test
    void onlyTheActiveReplicaConsumesAndNoMessageIsLost() {
        var first = TestApplication.start(Orders.class, LeaderListeners.class);
        try (first;
                var second = TestApplication.start(Orders.class, LeaderListeners.class)) {
            var orders = IntStream.range(0, 20).boxed().toList();
            orders.forEach(order -> second.getBean(JmsTemplate.class).convertAndSend("orders", order.toString()));
            await().atMost(RealInstance.TIMEOUT).until(() -> RECEIVED.size() >= orders.size());

            assertThat(RECEIVED).extracting(Delivery::order).containsExactlyInAnyOrderElementsOf(orders);
            var terms = RECEIVED.stream().map(Delivery::term).toList();
            assertThat(terms).isSorted().doesNotContain(0L);
            assertThat(Set.copyOf(terms)).hasSize(3);
        }
    }

    @Test
    void readmeShowsThisRecipe() throws IOException {
        var source = Files.readString(Path.of("../spring-boot/src/test/java/io/incumbent/spring/LeaderListeners.java"));
        assertThat(Path.of("../README.md")).content().contains(source.substring(source.indexOf("@Component")));
    }
}
