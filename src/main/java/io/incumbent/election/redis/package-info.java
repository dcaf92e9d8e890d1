/**
 * Keeps the lease and the messages about consent in Redis. Start with {@code RedisLease}, and see {@code LeaseScripts}
 * for the Lua scripts that it runs.
 *
 * <p>Data in Redis is validated before it is used. The lease identifies the database of its service, and the copy of
 * the term has a checksum. {@code RedisRecordLog} reports values that other programs have written.
 *
 * <p>While the leader rides through a PostgreSQL outage, the replicas of Redis must have the lease too. {@code
 * ReplicaCounter} counts them, and {@code ConsentRequestSender} collects their acknowledgments.
 */
package io.incumbent.election.redis;
