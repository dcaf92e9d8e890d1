/**
 * Decides whether this instance may bid, and whether a leader may hand over to it. Start with {@code Candidacy}, the
 * one value that answers these questions, and its owner {@code Eligibility}.
 *
 * <p>To add a reason, add a record to {@code Ineligibility} and report it from the component that detects it.
 * {@code Advertisement} holds what this instance publishes to the others.
 *
 * <p>Every health check is a {@code Probe}. {@code HealthCheckTask} in the {@code loop} package decides when the next
 * check runs, and {@code ApplicationHealth} runs it and interprets the result.
 */
package io.incumbent.election.eligibility;
