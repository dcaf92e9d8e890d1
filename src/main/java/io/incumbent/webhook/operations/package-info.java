/** The operator commands for the queue: pause, resume, bulk replay and delete. Start with {@code QueueOperations}. */
package io.incumbent.webhook.operations;
