package io.incumbent.webhook.intake.buffer;

import java.time.Duration;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Supplier;

/**
 * A signal in the outage buffer.
 *
 * @param key the idempotency key
 * @param digest the digest of the body. Entries with the same source, key and digest are copies of one signal. It is
 *     empty if the key is derived from the body, because the time of arrival then matters too.
 * @param bytes an upper estimate of the heap that the entry uses
 * @param age measures the time since the webhook arrived
 * @param request the data that is needed to store the signal and respond to its sender
 */
record BufferEntry<T>(
        UUID id, String source, String key, Optional<String> digest, int bytes, Supplier<Duration> age, T request) {}
