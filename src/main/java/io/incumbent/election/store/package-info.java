/**
 * The interfaces through which the election uses its stores. Start with {@code LeaseStore}, which is backed by Redis or
 * PostgreSQL, and {@code TermStore}, which is backed by PostgreSQL. {@code StoreCalls} runs every call to them with a
 * timeout. The simulation replaces all three with implementations in virtual time, and runs the rest of the election
 * unchanged. {@code Rank} orders the instances for bids and handovers.
 */
package io.incumbent.election.store;
