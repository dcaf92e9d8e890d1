/**
 * Keeps a slow link to PostgreSQL from stopping the webhooks. Every transaction has a time limit, so a batch that is
 * too large for the link would fail on each attempt. A transfer that ran out of time is therefore repeated in smaller
 * parts. Start with {@code TransferSize}.
 */
package io.incumbent.webhook.transfer;
