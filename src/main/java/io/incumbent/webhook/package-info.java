/**
 * Receives, stores and delivers webhooks. A stored webhook is called a signal.
 *
 * <ul>
 *   <li>{@code intake} authenticates webhooks and stores them. Start here.
 *   <li>{@code dispatch} claims the stored signals and delivers them.
 *   <li>{@code search} finds signals, and {@code operations} pauses, retries and deletes them.
 *   <li>{@code query} reads the size and the health of the queue.
 *   <li>{@code retention} deletes old signals.
 *   <li>{@code transfer} fits batches to a slow link to PostgreSQL.
 *   <li>{@code signal} has the types that these packages share.
 * </ul>
 */
package io.incumbent.webhook;
