/**
 * Claims due signals, passes them to a delivery handler, and records the outcomes. Start with {@code Dispatcher}, which
 * runs this cycle for one target. The SQL is in the {@code queue} subpackage, and HTTP delivery is in {@code delivery}.
 *
 * <p>{@code ClaimSchedule} plans the claims, and {@code ClaimRunner} runs them. During a backlog,
 * {@code SourceRotation} alternates between the sources of a target. {@code OutcomeReporter} records the outcomes in
 * batches. If a completed signal has an ordering key, the next claim usually records it instead
 * ({@code OrderedCompletions}), and claims its successor in the same transaction. A claim and a batch of completions
 * each take one round trip and one durable commit.
 */
package io.incumbent.webhook.dispatch;
