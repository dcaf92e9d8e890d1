/**
 * The types that intake, delivery and queries share to describe a signal. Start with {@code DeliveryStatus}, which
 * outlines the lifecycle of a signal.
 */
package io.incumbent.webhook.signal;
