/**
 * The HTTP endpoints of the signal queue. {@code WorkerResource} serves pull workers, and
 * {@code SignalResource} serves queries and manual retries.
 */
package io.incumbent.api.queue;
