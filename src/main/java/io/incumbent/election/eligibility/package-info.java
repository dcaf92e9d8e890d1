/**
 * Decides whether this instance may bid, and whether a leader may hand over to it. Start with {@code Eligibility},
 * which the election, the handover and the status all query. To add a reason, add a record to {@code Ineligibility} and
 * report it from the component that detects it. {@code Advertisement} holds what this instance publishes to the others.
 *
 * <p>Every health check is a {@code Probe}. {@code HealthCheckTask} in the {@code loop} package decides when the next
 * check runs, and {@code ApplicationHealth} runs it and interprets the result.
 */
package io.incumbent.election.eligibility;
