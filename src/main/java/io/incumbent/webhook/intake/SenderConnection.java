package io.incumbent.webhook.intake;

import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * The state of the connection on which a webhook request arrived.
 *
 * @param unreadFor returns how long ago the request may have reached its socket, or zero if the process has not been
 *     paused
 * @param open returns whether the sender is still connected. It can be called on any thread.
 * @param afterNextRead runs a task once the server has read from the connection again. Only then does {@code open}
 *     show whether the sender had already disconnected when its request was read.
 */
public record SenderConnection(Supplier<Duration> unreadFor, BooleanSupplier open, Executor afterNextRead) {}
