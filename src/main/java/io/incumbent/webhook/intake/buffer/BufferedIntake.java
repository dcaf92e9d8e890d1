package io.incumbent.webhook.intake.buffer;

import io.incumbent.platform.time.Ticker;
import io.incumbent.webhook.intake.IntakeResult;
import io.incumbent.webhook.intake.SignalsConfig;
import io.incumbent.webhook.intake.buffer.OutageBuffer.Entry;
import io.incumbent.webhook.intake.parse.ResolvedSource;
import io.incumbent.webhook.intake.row.NewSignal;
import io.incumbent.webhook.intake.row.SignalRow;
import io.incumbent.webhook.intake.source.Resends;
import io.incumbent.webhook.signal.StoredHeaders;
import io.incumbent.webhook.signal.TraceContext;
import jakarta.inject.Singleton;
import java.time.Duration;
import java.util.HexFormat;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Decides which webhooks enter the outage buffer. They pass through it even while PostgreSQL is available, so a new
 * signal cannot overtake a buffered one.
 */
@Singleton
public class BufferedIntake {

    /** The heap that an entry uses in addition to its body and its text fields. */
    private static final int ENTRY_OVERHEAD_BYTES = 1024;

    private final BufferFlusher flusher;
    private final Ticker ticker;
    private final boolean enabled;
    private final boolean enabledByUser;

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
        this.enabled = config.outageBufferTime().isPositive();
        this.enabledByUser = config.outageBuffer().isPresent();
    }

    /** Returns whether any of the source's signals can pass through the buffer. */
    public boolean mayCover(ResolvedSource source) {
        return enabled && !source.retries();
    }

    /**
     * Returns whether a signal passes through the buffer. Its sender is told that it has failed, so by default it is
     * buffered only if a resend can be told apart from the next event.
     */
    public boolean covers(NewSignal signal, ResolvedSource source) {
        boolean resendIsAmbiguous = source.retryBehavior().retryIsNewSignal()
                || signal.key()
                        .fingerprint()
                        .filter(fingerprint -> fingerprint.resends() instanceof Resends.Unscheduled)
                        .isPresent();
        return mayCover(source) && (enabledByUser || !resendIsAmbiguous);
    }

    /**
     * Submits a signal without blocking.
     *
     * @param authenticated whether the request had a valid token, secret or signature. False for an open source.
     */
    public void add(SignalRow row, Responder responder, boolean authenticated) {
        var signal = row.signal();
        long arrivalNanos = row.arrival().orElseThrow().nanos();
        Supplier<Duration> age = () -> Duration.ofNanos(ticker.nanos() - arrivalNanos);
        // The buffer treats entries with the same source, key and digest as copies. A signal whose key is derived from
        // its body gets no digest, because whether it is a duplicate also depends on its arrival time.
        var digest = signal.key().isDerivedFromBody()
                ? Optional.<String>empty()
                : Optional.of(HexFormat.of().formatHex(signal.bodyDigest()));
        var request = new BufferFlusher.Request(row, responder, authenticated);
        flusher.add(new Entry<>(
                row.id(),
                signal.source(),
                signal.key().text(),
                digest,
                signal.orderingKey().isPresent(),
                heapBytes(signal),
                age,
                request));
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
