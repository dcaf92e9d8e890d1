package io.incumbent.webhook.intake.row;

import io.incumbent.platform.database.locks.BodyTransfer;
import io.incumbent.webhook.signal.SignalBody;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.LongFunction;

/**
 * A signal that is about to be inserted.
 *
 * @param id the ID that the signal is stored under, unless it turns out to be a duplicate
 * @param arrival how the webhook arrived. If it is empty, the signal counts as received when it is inserted.
 * @param arrivedAt the time of arrival on the database's clock, which is known only within the transaction
 * @param upload whether the row needs a {@link BodyTransfer} whatever its size, because its body is stored separately
 */
public record SignalRow(
        UUID id, NewSignal signal, Optional<Arrival> arrival, Optional<Instant> arrivedAt, boolean upload) {
    /**
     * The arrival of a webhook at this instance.
     *
     * @param nanos the time on the monotonic clock
     * @param buffered whether the webhook passes through the outage buffer
     * @param abandonedFor zero, unless the sender had disconnected by that time and may have retried. It is then
     *     how much earlier the retry may have arrived.
     */
    public record Arrival(long nanos, boolean buffered, Duration abandonedFor) {}

    public SignalRow(UUID id, NewSignal signal) {
        this(id, signal, Optional.empty(), Optional.empty(), /* upload= */ false);
    }

    public SignalRow(UUID id, NewSignal signal, Arrival arrival) {
        this(id, signal, Optional.of(arrival), Optional.empty(), /* upload= */ false);
    }

    /** Returns whether the rows must be stored in a {@link BodyTransfer}. */
    public static boolean areLarge(List<SignalRow> rows) {
        long bytes = 0;
        for (var row : rows) {
            if (row.upload) {
                return true;
            }
            bytes += row.signal().body().bytes().length;
        }
        return bytes > BodyTransfer.LARGE_BYTES;
    }

    public SignalRow asUpload() {
        return new SignalRow(id, signal, arrival, arrivedAt, /* upload= */ true);
    }

    /** Returns an upload with an empty body, which the transaction must replace before it commits. */
    public SignalRow withoutBody() {
        return withSignal(signal.withBody(new SignalBody(new byte[0]))).asUpload();
    }

    public SignalRow withKey(SignalKey key) {
        return withSignal(signal.withKey(key));
    }

    public SignalRow withSignal(NewSignal newSignal) {
        return new SignalRow(id, newSignal, arrival, arrivedAt, upload);
    }

    public SignalRow withDatabaseTime(LongFunction<Instant> databaseTime) {
        return new SignalRow(id, signal, arrival, arrival.map(known -> databaseTime.apply(known.nanos())), upload);
    }

    /** Returns whether the row has an ordering key, and its place can depend on its time of arrival. */
    public boolean isOrderedByArrival() {
        return arrival.isPresent() && signal.orderingKey().isPresent();
    }

    public boolean isBuffered() {
        return arrival.filter(Arrival::buffered).isPresent();
    }

    /** Returns whether the request has no idempotency key, and is compared with the requests that have failed. */
    public boolean mayBeResend() {
        return signal.key().fingerprint().isPresent();
    }

    public boolean isAbandoned() {
        return abandonedFor().isPositive();
    }

    public Duration abandonedFor() {
        return arrival.map(Arrival::abandonedFor).orElse(Duration.ZERO);
    }
}
