/**
 * The status of an election group: its overall state, the role of each instance, and its outages. The HTTP API, the
 * CLI and the web UI only display the result, including its wording. The standby metric uses the same {@code Roles}.
 *
 * <p>Start with {@code StatusEvaluator}, which is a pure function of the {@code Evidence}: the instance's own state, a
 * snapshot of PostgreSQL, and the recent history. Only {@code StatusReader} performs I/O. The evaluator builds a list
 * of {@code Finding}s, the most urgent one first, and {@code Verdict} derives the state, the headline, the runbook and
 * the problems from that list. To report something new, return another finding from the class for its topic.
 *
 * <p>{@code WorkHealth} evaluates the work states and failures that all instances have saved with their heartbeats.
 * {@code StoreCheck}, in the {@code loop} package, tests whether a standby could use each store, and the poll publishes
 * the result. That result is stored apart from the candidacy, so it changes only what is reported.
 */
package io.incumbent.election.status;
