package io.incumbent.proxy;

import io.incumbent.platform.logging.Log;
import io.incumbent.platform.logging.LogMessage;
import io.incumbent.platform.logging.RateLimitedLog;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.jboss.logging.Logger.Level;

/** Exports the proxy's load, and counts and logs the requests that it fails. */
final class ProxyMetrics {

    private final RateLimitedLog log = new RateLimitedLog(Log.of(ProxyService.class), System::nanoTime);
    private final Map<Rejection, Counter> rejected = new EnumMap<>(Rejection.class);
    private final AtomicInteger open = new AtomicInteger();
    private final AtomicInteger waiting = new AtomicInteger();

    ProxyMetrics(MeterRegistry registry, String group) {
        Gauge.builder("incumbent.proxy.requests.open", open::get)
                .description("Requests in the proxy that are waiting or in progress, including WebSockets")
                .tag("group", group)
                .register(registry);
        Gauge.builder("incumbent.proxy.requests.waiting", waiting::get)
                .description("Requests in the proxy that are waiting for an active application")
                .tag("group", group)
                .register(registry);
        // Two rejections are neither counted nor logged. A RETURNED request is retried by the proxy that forwarded it,
        // and the client of a HALF_CLOSED one has probably left.
        for (var rejection : EnumSet.complementOf(EnumSet.of(Rejection.RETURNED, Rejection.HALF_CLOSED))) {
            var counter = Counter.builder("incumbent.proxy.requests.rejected")
                    .description("Requests that the proxy has failed with an error of its own")
                    .tags("group", group, "reason", rejection.name().toLowerCase(Locale.ROOT));
            rejected.put(rejection, counter.register(registry));
        }
    }

    void setLoad(int openRequests, int waitingRequests) {
        open.lazySet(openRequests);
        waiting.lazySet(waitingRequests);
    }

    void recordRejection(Rejection rejection, String detail) {
        var counter = rejected.get(rejection);
        if (counter != null) {
            counter.increment();
            var message = LogMessage.of("the proxy failed a request because " + rejection.reason());
            log.log(Level.WARN, rejection.name(), detail.isEmpty() ? message : message.with("error", detail), null);
        }
    }

    void recordError(Throwable error) {
        log.log(Level.WARN, "error", LogMessage.of("unexpected error in the proxy"), error);
    }
}
