package io.incumbent.webhook.intake;

import io.incumbent.platform.logging.Log;
import io.incumbent.platform.logging.LogMessage;
import io.incumbent.platform.time.Ticker;
import io.incumbent.webhook.intake.AdmissionLimit.Ticket;
import io.incumbent.webhook.intake.buffer.BufferEntry;
import io.incumbent.webhook.intake.buffer.ExpectedResends;
import io.incumbent.webhook.intake.buffer.ExpectedResends.Resend;
import io.incumbent.webhook.intake.source.Source;
import io.incumbent.webhook.intake.source.SourcesConfig;
import io.incumbent.webhook.signal.StoredHeaders;
import io.incumbent.webhook.signal.TraceContext;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Decides which webhooks enter the outage buffer. If the buffer is enabled, all signals of the sources that do not
 * retry pass through it, even while PostgreSQL is available. A new signal therefore cannot overtake a buffered one.
 */
@Singleton
class BufferedIntake {

    private static final Log LOG = Log.of(BufferedIntake.class);

    /** The heap that an entry uses in addition to its body and its text fields. */
    private static final int ENTRY_OVERHEAD_BYTES = 1024;

    private final BufferFlusher flusher;
    private final Ticker ticker;
    private final Set<String> bufferedSources = new HashSet<>();
    private final Map<String, ExpectedResends<CompletableFuture<Optional<UUID>>>> resendsBySource = new HashMap<>();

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
                source.retryBehavior().resends().ifPresent(schedule -> {
                    resendsBySource.put(name, new ExpectedResends<>(schedule));
                    warnUnlessDeduplicated(name, source, config);
                });
            }
        });
    }

    private static void warnUnlessDeduplicated(String name, Source source, SignalsConfig config) {
        var window = source.retryBehavior().bodyWindow().orElse(config.bodyWindow());
        if (source.eventId().isEmpty() && config.keyPointer().isEmpty() && window.isZero()) {
            LOG.warn(LogMessage.of("a buffered webhook is delivered more than once if its provider resends it to"
                            + " another instance; add an event ID to the body and set incumbent.sources." + name
                            + ".id")
                    .with("source", name));
        }
    }

    /** Returns whether the request belongs to a source whose signals pass through the buffer. */
    boolean covers(IntakeRequest.Head head) {
        var names = head.sourceNames();
        return bufferedSources.contains(names.isEmpty() ? "default" : names.getFirst());
    }

    /** Submits an authenticated signal without blocking. */
    void add(UUID id, NewSignal signal, Ticket ticket) {
        long arrivalNanos = ticker.nanos() - ticket.elapsedNanos();
        var storedId = new CompletableFuture<Optional<UUID>>();
        if (respondIfResend(signal, ticket, arrivalNanos, storedId)) {
            return;
        }
        Supplier<Duration> age = () -> Duration.ofNanos(ticker.nanos() - arrivalNanos);
        var request = new BufferFlusher.Request(new SignalRow(id, signal, Optional.of(age)), ticket, storedId);
        flusher.add(new BufferEntry<>(id, signal.source(), signal.key().text(), heapBytes(signal), age, request));
    }

    /**
     * Responds and returns true if the request is a resend of a webhook that is buffered or has been stored since. In
     * either case, an error response to this request makes the next resend expected.
     */
    private boolean respondIfResend(
            NewSignal signal, Ticket ticket, long arrivalNanos, CompletableFuture<Optional<UUID>> storedId) {
        var resends = resendsBySource.get(signal.source());
        if (resends == null) {
            return false;
        }
        var key = signal.key();
        var fingerprint = HexFormat.of().formatHex(signal.bodyDigest()) + (key.isGenerated() ? "" : key.text());
        var resend = resends.match(fingerprint, arrivalNanos).filter(match -> !wasDropped(match.original()));
        var next = resend.map(Resend::next).orElse(new Resend<>(storedId, 1));
        var _ = ticket.response.thenAccept(response -> {
            if (response instanceof IntakeResult.Unavailable) {
                resends.expect(fingerprint, next, arrivalNanos);
            }
        });

        resend.ifPresent(match -> LOG.info(LogMessage.of("treating an identical webhook as a resend of a buffered one")
                .with("source", signal.source())
                .with("resend", match.number())));
        // A match by body would be reported as a possibly lost event.
        resend.ifPresent(match -> ticket.complete(match.original()
                .getNow(Optional.empty())
                .<IntakeResult>map(id -> new IntakeResult.Duplicate(id, IntakeResult.MatchedBy.KEY))
                .orElse(new IntakeResult.Unavailable())));
        return resend.isPresent();
    }

    private static boolean wasDropped(CompletableFuture<Optional<UUID>> storedId) {
        return storedId.isDone() && storedId.join().isEmpty();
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
