/**
 * Recognizes resent webhooks that have no event ID. Start with {@code ResendFilter}, which records each request in the
 * transaction that stores it. {@code Confirmations} marks a request once its success response has been sent, and
 * {@code ResendMatcher} groups identical requests into events without any I/O.
 */
package io.incumbent.webhook.intake.resend;
