/**
 * The replicas of Redis, which must have the lease while the leader rides through a PostgreSQL outage.
 * {@link io.incumbent.election.replicas.ReplicaCounter} counts them, and
 * {@link io.incumbent.election.replicas.ReplicatedRequest} collects their acknowledgments.
 */
package io.incumbent.election.replicas;
