package io.incumbent.webhook.intake.buffer;

import io.incumbent.platform.time.Ticker;
import io.incumbent.webhook.intake.IntakeResult;
import io.incumbent.webhook.intake.SignalsConfig;
import io.incumbent.webhook.intake.buffer.OutageBuffer.Entry;
import io.incumbent.webhook.intake.parse.ResolvedSource;
import io.incumbent.webhook.intake.row.NewSignal;
import io.incumbent.webhook.intake.row.SignalRow;
import io.incumbent.webhook.signal.StoredHeaders;
import io.incumbent.webhook.signal.TraceContext;
import jakarta.inject.Singleton;
import java.time.Duration;
import java.util.HexFormat;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Decides which webhooks enter the outage buffer. If the buffer is enabled, all signals of the sources that do not
 * retry pass through it, even while PostgreSQL is available. A new signal therefore cannot overtake a buffered one.
 */
@Singleton
public class BufferedIntake {

    /** The heap that an entry uses in addition to its body and its text fields. */
    private static final int ENTRY_OVERHEAD_BYTES = 1024;

    private final BufferFlusher flusher;
    private final Ticker ticker;
    private final boolean enabled;

    /** Responds to the sender of a buffered webhook. */
    public interface Responder {
        /** Returns the response, which is an error result if the webhook is not stored in time. */
        CompletableFuture<IntakeResult> response();

        /** Sends this response unless one has been sent, and frees the request's place in the admission limit. */
        void complete(IntakeResult result);
    }

    BufferedIntake(BufferFlusher flusher, SignalsConfig config, Ticker ticker) {
        this.flusher = flusher;
        this.ticker = ticker;
        this.enabled = config.outageBuffer().isPresent();
    }

    /** Returns whether the source's signals pass through the buffer. */
    public boolean covers(ResolvedSource source) {
        return enabled && !source.retries();
    }

    /**
     * Submits a signal without blocking.
     *
     * @param authenticated whether the request had a valid token, secret or signature. False for an open source.
     */
    public void add(UUID id, NewSignal signal, long arrivalNanos, Responder responder, boolean authenticated) {
        Supplier<Duration> age = () -> Duration.ofNanos(ticker.nanos() - arrivalNanos);
        var row = new SignalRow(id, signal, new SignalRow.Arrival(arrivalNanos, /* buffered= */ true));
        // The buffer treats entries with the same source, key and digest as copies. A signal whose key is derived from
        // its body gets no digest, because whether it is a duplicate also depends on its arrival time.
        var digest = signal.key().isDerivedFromBody()
                ? Optional.<String>empty()
                : Optional.of(HexFormat.of().formatHex(signal.bodyDigest()));
        var request = new BufferFlusher.Request(row, responder, authenticated);
        flusher.add(new Entry<>(id, signal.source(), signal.key().text(), digest, heapBytes(signal), age, request));
    }

    private static int heapBytes(NewSignal signal) {
        int characters = Stream.of(
                        Optional.of(signal.key().text()),
                        signal.orderingKey(),
                        signal.contentType(),
                        signal.headers().map(StoredHeaders::text),
                        signal.trace().flatMap(TraceContext::tracestate))
                .flatMap(Optional::stream)
                .mapToInt(String::length)
                .sum();
        return ENTRY_OVERHEAD_BYTES + signal.body().bytes().length + Character.BYTES * characters;
    }
}
