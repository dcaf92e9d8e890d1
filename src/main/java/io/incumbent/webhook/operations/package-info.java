/**
 * The operator commands for the queue: pause, resume, bulk replay and delete. Start with
 * {@link io.incumbent.webhook.operations.QueueOperations}.
 */
package io.incumbent.webhook.operations;
