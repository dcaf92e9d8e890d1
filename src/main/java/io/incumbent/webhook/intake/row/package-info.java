/** A signal on its way to the database, with its key and its columns. Start with {@code SignalRow}. */
package io.incumbent.webhook.intake.row;
