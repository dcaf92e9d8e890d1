/**
 * Receives webhooks and stores them as signals. This package has the types that all steps share. Start with
 * {@code pipeline.IntakePipeline}, which runs the steps:
 *
 * <ul>
 *   <li>{@code parse} authenticates a request and turns it into a signal, using the settings in {@code source}.
 *   <li>{@code write} stores batches of signals, and {@code resend} recognizes resends that have no key.
 *   <li>{@code buffer} keeps webhooks during a database outage, and {@code rejection} reports lost ones.
 * </ul>
 *
 * <p>The {@code schedule} package creates signals without a webhook.
 */
package io.incumbent.webhook.intake;
