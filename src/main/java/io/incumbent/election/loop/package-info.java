/**
 * Runs the election in this process. The pure state machine in the {@code protocol} package makes all decisions. This
 * package executes its commands and feeds each result back as an event. Start with {@code ElectionLoop}.
 *
 * <h2>Threads</h2>
 *
 * <p>A single thread owns the role. It takes an event from its queue, passes it to the state machine, publishes the new
 * role, and only then starts the commands. It performs no I/O, so only CPU starvation can delay it.
 * {@code CommandExecutor} runs each command on its own virtual thread. A call that exceeds its timeout is interrupted
 * and treated as failed.
 *
 * <p>All other threads read the role from one volatile field and compare its deadline with the clock. Readiness and
 * {@code term()} therefore change when the validity period expires, even if every background thread hangs.
 *
 * <p>The loop also runs each {@code PeriodicTask}. These tasks use its monotonic clock instead of the Quarkus
 * scheduler, so that they can run in the simulation and at intervals below one second.
 *
 * <h2>Before a bid</h2>
 *
 * <p>The instance ID has a random suffix. Before the first bid, {@code Registrar} writes the ID to PostgreSQL with a
 * nonce that is unique to this process. If the ID is already registered with another nonce, a new ID is generated.
 * Because the ID can change until then, no bid, signal or claim is written before registration.
 *
 * <p>{@code BidPrecedence} delays this instance's bids in favor of an instance with a better rank or, after a store
 * outage, the previous leader.
 */
package io.incumbent.election.loop;
