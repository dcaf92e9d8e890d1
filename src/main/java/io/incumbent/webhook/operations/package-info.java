/**
 * The operator commands for the queue: pause, resume, retry and delete. Start with {@code QueueOperations}, and read
 * {@code BulkOperations} for how a command changes exactly the signals that were confirmed.
 */
package io.incumbent.webhook.operations;
