/**
 * Keeps webhooks in memory while PostgreSQL is unavailable. Start with {@code BufferedIntake}, which selects them. They
 * wait in the {@code OutageBuffer} until {@code BufferFlusher} has stored them. A buffered signal's time of arrival is
 * backdated, but its due time is not.
 */
package io.incumbent.webhook.intake.buffer;
