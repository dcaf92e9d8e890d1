/**
 * The interfaces through which the election uses its stores. Start with
 * {@link io.incumbent.election.store.LeaseStore}, which is backed by Redis, and
 * {@link io.incumbent.election.store.TermStore}, which is backed by PostgreSQL.
 * {@link io.incumbent.election.store.StoreCalls} runs every call to them with a timeout.
 *
 * <p>The simulation replaces all three with implementations in virtual time and runs the rest of the coordinator
 * unchanged.
 */
package io.incumbent.election.store;
