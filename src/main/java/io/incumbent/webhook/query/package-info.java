/** Read-only, time-limited queries for signals and queue sizes. Start with {@code SignalQueries}. */
package io.incumbent.webhook.query;
