/**
 * Parses the host in a URL, verifies it against a server's certificate, and sends health checks to it. Unlike the JDK,
 * this package accepts underscores in host names, which are common in Docker Compose service names. It also decides
 * in which order to try several PostgreSQL hosts, and keeps DNS lookups off the event loop of the Redis client.
 *
 * <p>Start with {@link io.incumbent.platform.network.ServerAddress}.
 */
package io.incumbent.platform.network;
