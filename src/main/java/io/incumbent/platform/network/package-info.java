/**
 * Parses the host in a URL. Unlike the JDK, this package accepts underscores in host names, which are common in Docker
 * Compose service names. Start with {@code ServerAddress}.
 * {@code AsyncDnsTransport} keeps DNS lookups off the event loop of the Redis client.
 * {@code ProxyHeaders} recognizes a request that a proxy has forwarded.
 */
package io.incumbent.platform.network;
