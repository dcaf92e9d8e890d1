package io.incumbent.webhook.intake.buffer;

import java.time.Duration;
import java.util.UUID;
import java.util.function.Supplier;

/**
 * A signal in the outage buffer.
 *
 * @param key the idempotency key
 * @param bytes an upper estimate of the heap that the entry uses
 * @param age measures the time since the webhook arrived
 * @param request the data that is needed to store the signal and respond to its sender
 */
public record BufferEntry<T>(UUID id, String source, String key, int bytes, Supplier<Duration> age, T request) {}
