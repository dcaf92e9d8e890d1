package io.incumbent.api.connection;

import io.netty.channel.EventLoop;
import io.quarkus.vertx.http.HttpServerOptionsCustomizer;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpServerOptions;
import io.vertx.core.impl.VertxInternal;
import jakarta.inject.Singleton;

/**
 * Reserves an event loop for the management port, so that probes do not wait behind thousands of requests to the main
 * port.
 *
 * <p>Quarkus opens both ports from the same thread, and Vert.x assigns event loops round-robin. The management port
 * uses that thread's current event loop. The main port gets the next {@code quarkus.http.io-threads} loops, which is
 * one fewer than the total.
 */
@Singleton
final class ManagementEventLoop implements HttpServerOptionsCustomizer {

    private final Vertx vertx;

    ManagementEventLoop(Vertx vertx) {
        this.vertx = vertx;
    }

    /**
     * Advances the round-robin counter just past this thread's event loop, so that the main port gets all the other
     * loops. Quarkus calls this method just before it opens the ports.
     */
    @Override
    @SuppressWarnings("ReferenceEquality") // The comparison by identity is intended.
    public void customizeHttpServer(HttpServerOptions options) {
        var internal = (VertxInternal) vertx;
        var current = internal.getOrCreateContext().nettyEventLoop();
        EventLoop assigned;
        do {
            assigned = internal.createEventLoopContext().nettyEventLoop();
        } while (assigned != current);
    }
}
