/**
 * Delivers a signal to its target. Start with {@code HttpDelivery}. {@code ResponsePolicy} decides whether the signal
 * is then completed, retried or dead-lettered.
 *
 * <p>Each delivery in progress occupies one <em>slot</em>, and {@code incumbent.dispatch.max-in-flight} sets their
 * number. {@code DeliveryAdmission} limits the slots that retries may use, and applies the circuit breakers, rate
 * limits and throttling in {@code TargetLimits}.
 */
package io.incumbent.webhook.dispatch.delivery;
