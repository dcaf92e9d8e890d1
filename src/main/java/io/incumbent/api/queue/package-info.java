/**
 * The HTTP endpoints of the signal queue. {@code WorkerResource} serves pull workers, and
 * {@code SignalResource} and {@code QueueResource} serve searches and operator commands.
 */
package io.incumbent.api.queue;
