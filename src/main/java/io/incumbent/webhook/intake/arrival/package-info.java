/**
 * Orders the webhooks of different instances by their time of arrival. Start with
 * {@link io.incumbent.webhook.intake.arrival.ArrivalOrder}.
 */
package io.incumbent.webhook.intake.arrival;
