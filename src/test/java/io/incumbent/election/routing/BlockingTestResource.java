package io.incumbent.election.routing;

import io.quarkus.arc.properties.IfBuildProperty;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.RoutingContext;
import jakarta.enterprise.event.Observes;
import jakarta.inject.Singleton;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;

/** Provides test endpoints that block a worker thread or an event loop until {@link #release} is called. */
@IfBuildProperty(name = "incumbent.test.hang", stringValue = "true")
@Singleton
public class BlockingTestResource {

    private final AtomicInteger blockedCount = new AtomicInteger();
    private volatile CountDownLatch released = new CountDownLatch(0);

    public void startBlocking() {
        released = new CountDownLatch(1);
    }

    public void release() {
        released.countDown();
    }

    public int blockedCount() {
        return blockedCount.get();
    }

    /** Registers the routes with the highest priority, so that the handler for unknown paths does not reject them. */
    void install(@Observes Router router) {
        router.get("/test-only/hang").order(Integer.MIN_VALUE).blockingHandler(this::block, false);
        router.get("/test-only/hang-event-loop").order(Integer.MIN_VALUE).handler(this::block);
    }

    private void block(RoutingContext context) {
        blockedCount.incrementAndGet();
        try {
            released.await();
            context.end("let go");
        } catch (InterruptedException e) {
            context.fail(e);
        } finally {
            blockedCount.decrementAndGet();
        }
    }
}
