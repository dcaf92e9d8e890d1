/**
 * Authenticates a webhook request and turns it into a signal. {@code SourceResolver} first selects the rules for the
 * request's source. Start with {@code SignalParser}, which applies them.
 */
package io.incumbent.webhook.intake.parse;
