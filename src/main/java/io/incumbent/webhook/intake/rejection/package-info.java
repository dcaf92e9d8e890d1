/** Reports webhooks that were not stored. Start with {@code RejectedSignals}. */
package io.incumbent.webhook.intake.rejection;
