/**
 * A signal on its way to the database, with its key and its columns. Start with
 * {@link io.incumbent.webhook.intake.row.SignalRow}.
 */
package io.incumbent.webhook.intake.row;
