/**
 * Runs a webhook request through the steps of intake. The HTTP layer calls {@code Intake}. Start with its
 * implementation, {@code IntakePipeline}, which passes each parsed signal to {@code SignalRouter}.
 *
 * <p>After parsing, the instance checks in memory whether it is the leader, so that requests that a standby rejects put
 * no load on the database. The leader stores the signal in a transaction that also verifies in PostgreSQL that its term
 * is still current. As a result, no signal is accepted in a term that has ended, no matter how long the process was
 * paused after the first check. The sender receives a success response only after the commit.
 */
package io.incumbent.webhook.intake.pipeline;
