package io.incumbent.webhook.intake;

import io.incumbent.platform.time.Ticker;
import io.incumbent.webhook.intake.AdmissionLimit.Ticket;
import io.incumbent.webhook.intake.buffer.BufferEntry;
import io.incumbent.webhook.intake.row.NewSignal;
import io.incumbent.webhook.intake.row.SignalRow;
import io.incumbent.webhook.intake.source.Source;
import io.incumbent.webhook.intake.source.SourcesConfig;
import io.incumbent.webhook.signal.StoredHeaders;
import io.incumbent.webhook.signal.TraceContext;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;
import java.time.Duration;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Decides which webhooks enter the outage buffer. If the buffer is enabled, all signals of the sources that do not
 * retry pass through it, even while PostgreSQL is available. A new signal therefore cannot overtake a buffered one.
 */
@Singleton
class BufferedIntake {

    /** The heap that an entry uses in addition to its body and its text fields. */
    private static final int ENTRY_OVERHEAD_BYTES = 1024;

    private final BufferFlusher flusher;
    private final Ticker ticker;
    private final Set<String> bufferedSources = new HashSet<>();

    @Inject
    BufferedIntake(BufferFlusher flusher, SignalsConfig config, SourcesConfig sources, Ticker ticker) {
        this(flusher, config, config.outageBuffer().isPresent() ? Source.all(sources) : Map.of(), ticker);
    }

    BufferedIntake(BufferFlusher flusher, SignalsConfig config, Map<String, Source> sources, Ticker ticker) {
        this.flusher = flusher;
        this.ticker = ticker;
        sources.forEach((name, source) -> {
            if (config.outageBuffer().isPresent() && !source.retries()) {
                bufferedSources.add(name);
            }
        });
    }

    /** Returns whether the request belongs to a source whose signals pass through the buffer. */
    boolean covers(IntakeRequest.Head head) {
        var names = head.sourceNames();
        return bufferedSources.contains(names.isEmpty() ? "default" : names.getFirst());
    }

    /** Submits an authenticated signal without blocking. */
    void add(UUID id, NewSignal signal, long arrivalNanos, Ticket ticket, boolean authenticated) {
        Supplier<Duration> age = () -> Duration.ofNanos(ticker.nanos() - arrivalNanos);
        var row = new SignalRow(id, signal, new SignalRow.Arrival(arrivalNanos, true));
        var digest = signal.key().isDerivedFromBody()
                ? Optional.<String>empty()
                : Optional.of(HexFormat.of().formatHex(signal.bodyDigest()));
        var request = new BufferFlusher.Request(row, ticket, authenticated);
        flusher.add(
                new BufferEntry<>(id, signal.source(), signal.key().text(), digest, heapBytes(signal), age, request));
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
