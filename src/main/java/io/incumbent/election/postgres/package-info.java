/**
 * Stores terms and instances in PostgreSQL. Start with {@link io.incumbent.election.postgres.LeadershipStore}, and see
 * {@code LeadershipTable} for the statements that claim, renew, and release a term. {@code PollQuery} reads operator
 * commands and the state of the other instances in one statement. In a group without Redis,
 * {@link io.incumbent.election.postgres.PostgresLease} also stores the lease.
 *
 * <p>Each call is a single round trip in autocommit mode, so a process that is paused at any point cannot leave a lock
 * behind. The leader is stored only in the {@code leadership} table, and a view derives each instance's role from it,
 * so a late heartbeat cannot overwrite newer state. All timestamps come from the database clock. Each instance ID is
 * registered by exactly one process, which is identified by its nonce.
 */
package io.incumbent.election.postgres;
