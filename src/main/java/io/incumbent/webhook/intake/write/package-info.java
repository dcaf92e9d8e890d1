/**
 * Stores batches of signals in PostgreSQL. Start with {@code SignalWriter}. A batch takes one round trip and one
 * durable commit ({@code PlainInsert}). Duplicates and large bodies take more round trips.
 *
 * <p>A unique key detects duplicates in the same transaction ({@code IdempotentInsert}). A sender that did not receive
 * the response can therefore retry and gets the same signal ID.
 *
 * <p>{@code BatchTransaction} adds two steps to the insert, which both compare times of arrival on the
 * {@code DatabaseClock}. The first recognizes resends (see the {@code resend} package). The second restores the order
 * across the outage buffers of several instances: after an outage, ordered signals wait for the {@code RecoveryDelay},
 * while {@code ArrivalOrder} sorts them in the queue. The dispatcher is not involved.
 *
 * <p>On a slow link, {@code UploadParts} divides each batch, {@code SeparateBodies} sends a large body before any lock
 * is taken, and {@code WaitingResends} completes duplicates without sending their bodies.
 */
package io.incumbent.webhook.intake.write;
