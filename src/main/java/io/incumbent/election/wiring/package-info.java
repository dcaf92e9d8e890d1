/**
 * Assembles the election from its settings and its environment, and exposes it to the rest of the application as CDI
 * beans. Start with {@link io.incumbent.election.wiring.Coordinator}. No other election package depends on this one.
 */
package io.incumbent.election.wiring;
