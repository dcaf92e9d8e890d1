/**
 * Decides whether this instance may bid, and whether a leader may hand over to it. Start with
 * {@link io.incumbent.election.eligibility.Eligibility}. To add a reason, add a record to
 * {@link io.incumbent.election.eligibility.Ineligibility} and report it from the component that detects it, as
 * {@link io.incumbent.election.eligibility.ApplicationHealth} does.
 * {@link io.incumbent.election.eligibility.Advertisement} holds what this instance publishes to the others.
 */
package io.incumbent.election.eligibility;
