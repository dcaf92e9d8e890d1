/**
 * Stores terms and instances in PostgreSQL. Start with {@code LeadershipStore}, and see {@code LeadershipTable} for the
 * statements that claim, renew, and release a term. In a group without Redis, {@code PostgresLease} also stores the
 * lease. Once per renew interval, {@code GroupPoller} runs {@code PollQuery}, whose single statement reads the operator
 * commands and the state of the other instances, including the failures that each heartbeat saves.
 *
 * <p>Each call is a single round trip in autocommit mode, so a process that is paused at any point cannot leave a lock
 * behind. The leader is stored only in the {@code leadership} table, and a view derives each instance's role from it,
 * so a late heartbeat cannot overwrite newer state. All timestamps come from the database clock. Each instance ID is
 * registered by exactly one process, which is identified by its nonce.
 */
package io.incumbent.election.postgres;
