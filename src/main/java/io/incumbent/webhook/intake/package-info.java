/**
 * Receives webhooks and stores them as signals. Start with {@link io.incumbent.webhook.intake.pipeline.IntakePipeline}.
 *
 * <p>A request is first read, authenticated and parsed. The instance then checks in memory whether it is the leader, so
 * that requests that a standby rejects put no load on the database. The leader stores the signal in a transaction that
 * also verifies in PostgreSQL that its term is still current. As a result, no signal is accepted in a term that has
 * ended, no matter how long the process was paused after the first check.
 *
 * <p>A unique key detects duplicates in the same transaction. A sender that did not receive the response can therefore
 * retry and gets the same signal ID.
 */
package io.incumbent.webhook.intake;
