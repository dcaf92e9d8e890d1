package io.incumbent.webhook.dispatch.delivery.http;

import io.incumbent.webhook.dispatch.delivery.TestDelivery;
import java.net.InetAddress;
import java.net.URI;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;

/** A fake clock for a {@link TargetClient} that tests advance manually. Request timeouts still use real time. */
final class ClientClock {

    private final AtomicLong now = new AtomicLong(Long.MAX_VALUE - 1_000);

    void advance(Duration duration) {
        now.addAndGet(duration.toNanos());
    }

    TargetClient client(int port) {
        return new TargetClient(
                ClientFixture.direct(URI.create("http://127.0.0.1:" + port + "/")),
                ClientFixture.NO_TLS_FILES,
                ClientFixture.LONG_TIMEOUT,
                TestDelivery.vertx(),
                now::get,
                InetAddress::getAllByName);
    }
}
