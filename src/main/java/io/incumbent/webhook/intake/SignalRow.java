package io.incumbent.webhook.intake;

import java.time.Duration;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Supplier;

/**
 * A signal that is about to be inserted.
 *
 * @param id the ID that the signal is stored under, unless it turns out to be a duplicate
 * @param age measures the time since the webhook arrived, by which the signal is backdated. If it is empty, the signal
 *     counts as received when it is inserted.
 */
record SignalRow(UUID id, NewSignal signal, Optional<Supplier<Duration>> age) {

    SignalRow(UUID id, NewSignal signal) {
        this(id, signal, Optional.empty());
    }

    SignalRow withKey(SignalKey key) {
        return new SignalRow(id, signal.withKey(key), age);
    }

    /**
     * Returns whether the row can be stored in one round trip. A body key needs a lookup first. An age must be measured
     * after the transaction has begun, because it would otherwise omit the time for which the server was unresponsive.
     */
    boolean allowsPlainInsert() {
        return !signal.key().isDerivedFromBody() && age.isEmpty();
    }
}
