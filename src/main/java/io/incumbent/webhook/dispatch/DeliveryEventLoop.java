package io.incumbent.webhook.dispatch;

import io.incumbent.platform.network.AsyncDnsTransport;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.file.FileSystemOptions;
import jakarta.annotation.PreDestroy;
import jakarta.inject.Singleton;
import java.util.Optional;

/**
 * The event loop that sends all deliveries. On an HTTP event loop, a flood of requests would delay the deliveries, and
 * many deliveries could delay the probes. Two other threads compute the TLS handshakes. An instance without a delivery
 * target starts none of them.
 */
@Singleton
class DeliveryEventLoop {

    private Optional<Vertx> started = Optional.empty();

    synchronized Vertx vertx() {
        var vertx = started.orElseGet(() -> AsyncDnsTransport.createVertx(new VertxOptions()
                .setEventLoopPoolSize(1)
                .setWorkerPoolSize(1)
                .setInternalBlockingPoolSize(2)
                .setUseDaemonThread(true)
                .setFileSystemOptions(
                        new FileSystemOptions().setFileCachingEnabled(false).setClassPathResolvingEnabled(false))));
        started = Optional.of(vertx);
        return vertx;
    }

    @PreDestroy
    synchronized void close() {
        started.ifPresent(Vertx::close);
    }
}
