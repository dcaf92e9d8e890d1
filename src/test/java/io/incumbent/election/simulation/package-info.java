/**
 * A deterministic simulation of the election. Instances with drifting clocks run the production protocol against two
 * faulty stores, over a network that loses, duplicates, and delays messages. All randomness comes from one seed, so
 * every failure can be replayed.
 *
 * <p>Start with {@code Scenario} and {@code Simulation}, then read {@code FaultSchedule} and {@code FaultScripts} for
 * the faults, and {@code InvariantChecker} and {@code RecoveryCheck} for what is verified.
 */
package io.incumbent.election.simulation;
