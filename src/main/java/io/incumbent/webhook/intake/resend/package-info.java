/**
 * Recognizes resent webhooks that have no event ID. Start with
 * {@link io.incumbent.webhook.intake.resend.ResendFilter}.
 */
package io.incumbent.webhook.intake.resend;
