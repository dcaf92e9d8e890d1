package io.incumbent.app.startup;

import java.security.Security;

/**
 * Configures the JVM's DNS cache, which the PostgreSQL driver, the Redis client, and the HTTP client all use.
 *
 * <p>The JVM ignores the TTL of DNS records. By default, it caches an address for 30 seconds, which is three times as
 * long as a failover may take, and a failed lookup for 10 seconds. Also, once a cached address has expired, no
 * connection can be opened while the DNS server is unavailable.
 */
public final class DnsCache {

    private static final String NEGATIVE_TTL = "networkaddress.cache.negative.ttl";

    /** The default in the JDK's {@code java.security} file. Any other value is the operator's, and is preserved. */
    private static final String JDK_DEFAULT_NEGATIVE_TTL = "10";

    private DnsCache() {}

    /**
     * Applies the defaults. This must run before the first DNS lookup.
     *
     * <p>Each setting exists as a security property and as a system property, which the JVM reads only if the security
     * property is not set. Setting the system properties therefore preserves the operator's values. Only the negative
     * TTL has a default security property, which has to be replaced. Replacing it must come last, because doing so
     * initializes logging, which resolves the local hostname and thereby makes the JVM read all of these properties.
     */
    public static void configure() {
        setIfAbsent("sun.net.inetaddr.ttl", "5");
        // If lookups fail, keep using the last known address for an hour, to allow time to fix the DNS server.
        setIfAbsent("sun.net.inetaddr.stale.ttl", "3600");
        var negativeTtl = setIfAbsent("sun.net.inetaddr.negative.ttl", "1");
        if (JDK_DEFAULT_NEGATIVE_TTL.equals(Security.getProperty(NEGATIVE_TTL))) {
            Security.setProperty(NEGATIVE_TTL, negativeTtl);
        }
    }

    private static String setIfAbsent(String property, String seconds) {
        var value = System.getProperty(property, seconds);
        System.setProperty(property, value);
        return value;
    }
}
