/** Read-only, time-limited queries for the size and the health of the queue. Start with {@code SignalQueries}. */
package io.incumbent.webhook.query;
