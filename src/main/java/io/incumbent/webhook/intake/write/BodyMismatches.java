package io.incumbent.webhook.intake.write;

import io.incumbent.platform.logging.Coded;
import io.incumbent.platform.logging.Log;
import io.incumbent.platform.logging.LogMessage;
import io.incumbent.platform.logging.LogText;
import io.incumbent.platform.logging.RateLimitedLog;
import io.incumbent.platform.time.Ticker;
import io.incumbent.webhook.intake.row.NewSignal;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import jakarta.inject.Singleton;
import java.util.UUID;
import org.jboss.logging.Logger.Level;

/**
 * Counts and logs webhooks that have the key of a stored signal but a different body. At most one line per minute is
 * logged for each outcome.
 */
@Singleton
class BodyMismatches {

    /** What happened to the webhook. The lowercase name is used as a metric label value. */
    enum Outcome implements Coded {
        STORED,
        DROPPED,
        REJECTED
    }

    private final MeterRegistry registry;
    private final RateLimitedLog log;

    BodyMismatches(MeterRegistry registry, Ticker ticker) {
        this.registry = registry;
        this.log = new RateLimitedLog(Log.of(BodyMismatches.class), ticker::nanos);
        for (var outcome : Outcome.values()) {
            counter(outcome); // Register the counter now, so that the first mismatch counts as an increase.
        }
    }

    private Counter counter(Outcome outcome) {
        return registry.counter("incumbent.signals.body.mismatches", "outcome", outcome.code());
    }

    /** Records that {@code signal} has the same key as the stored signal {@code earlierId}. */
    void record(Outcome outcome, NewSignal signal, UUID earlierId) {
        counter(outcome).increment();
        var message = LogMessage.of("webhook has a known key but a different body")
                .with("outcome", outcome.code())
                .with("source", signal.source())
                .withQuoted("key", LogText.sanitizeValue(signal.key().text()).replace('"', '\''))
                .with("earlierSignal", earlierId);
        log.log(outcome == Outcome.STORED ? Level.INFO : Level.WARN, outcome.code(), message, null);
    }
}
