/**
 * Recognizes resent webhooks that have no idempotency key. An equal body alone makes no duplicate: a request is one
 * only if it repeats an <em>unconfirmed</em> request, whose success response has not been recorded. Start with
 * {@code ResendFilter}.
 *
 * <ol>
 *   <li>Each request is recorded in the transaction that stores it. Copies with the same request ID are one request.
 *   <li>The requests with the same {@code Fingerprint} are grouped into events, by {@code ResendMatcher} if the
 *       provider has a schedule, and else by {@code RetryMatcher}. {@code ResendPlan} then gives each event a signal.
 *   <li>Once the success response has been written, {@code write.Confirmations} records it. Until then, only this
 *       instance's {@code OpenRequests} know that the request has not failed.
 * </ol>
 *
 * <p>Another instance can therefore take a new event for a resend. It keeps that request's content, and the late
 * confirmation repeats step 2, which turns the content into a signal. Both hold the lock of the body, so neither can
 * miss the other. No timeout decides that a request has failed, because a confirmation can be arbitrarily late.
 */
package io.incumbent.webhook.intake.resend;
