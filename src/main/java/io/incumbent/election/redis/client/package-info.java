/**
 * Connects to Redis, and explains its errors. Start with {@code RedisConnections}, which builds the client from the
 * standard Quarkus settings.
 *
 * <p>{@code SentinelClient} and {@code ClusterClient} find the server that stores the lease. Both use {@code
 * HedgedRequest}, which queries the next server after 200 ms instead of waiting for a timeout. {@code PrimaryLookup}
 * decides which Sentinel to believe.
 */
package io.incumbent.election.redis.client;
