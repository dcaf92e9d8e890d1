package io.incumbent.webhook.dispatch.delivery;

import io.incumbent.webhook.dispatch.queue.ClaimedSignal;
import io.incumbent.webhook.dispatch.queue.Outcome;
import java.time.Duration;
import java.util.concurrent.CompletionStage;

/** Delivers claimed signals. */
public interface DeliveryHandler {

    /**
     * Delivers one signal without blocking. The returned stage never completes exceptionally, because every failure is
     * an {@link Outcome}.
     *
     * @param permission must be checked immediately before the signal is sent. If it is denied, the outcome is
     *     {@link Outcome.Requeued}.
     */
    CompletionStage<Outcome> deliver(ClaimedSignal signal, SendPermission permission);

    /** Returns how many more deliveries may start now, which is none while the circuit breaker is open. */
    Capacity capacity();

    /**
     * Returns how many signals of the sources that have their own probe interval may start now. Unlike
     * {@link #capacity()}, this ignores the circuit breaker.
     */
    Capacity sourceProbeCapacity();

    /**
     * Returns the time until a rate limit, circuit breaker, or Retry-After pause allows more deliveries. Returns zero
     * if none of them is limiting {@link #capacity()}, in which case only a completed delivery can free capacity.
     */
    Duration timeUntilCapacity();

    /** Registers a listener that runs when a completed delivery frees capacity. It must not block or throw. */
    void addCapacityListener(Runnable listener);

    /**
     * The number of deliveries that may start. A signal is <em>fresh</em> until its first attempt, and a <em>retry</em>
     * after that.
     *
     * @param total the limit for fresh signals and retries together
     * @param retries the limit for retries
     * @param retryShare the limit for retries while fresh signals are waiting
     * @param probing whether these are circuit breaker probes, which alternate between the oldest and newest signals
     */
    record Capacity(int total, int retries, int retryShare, boolean probing) {

        /** Returns this capacity limited to {@code max} signals. */
        public Capacity limitedTo(int max) {
            int limited = Math.max(0, Math.min(total, max));
            return new Capacity(limited, Math.min(retries, limited), Math.min(retryShare, limited), probing);
        }
    }

    /** Checks whether a claimed signal may still be sent, without performing I/O. */
    @FunctionalInterface
    interface SendPermission {
        boolean maySend();
    }
}
