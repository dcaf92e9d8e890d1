package io.incumbent.election.wiring;

import io.incumbent.election.protocol.Timing;
import io.incumbent.election.store.LeaseStoreType;
import io.smallrye.config.ConfigMapping;
import io.smallrye.config.WithDefault;
import java.time.Duration;
import java.util.Optional;

/**
 * Election settings. See docs/reference/configuration.md for all keys and docs/concepts/leader-election.md for the
 * protocol.
 */
@ConfigMapping(prefix = "incumbent.election")
public interface ElectionConfig {

    /**
     * The name of the election group, which an instance needs to start. It can contain letters, digits, dots, hyphens,
     * and underscores. Use a different name for each service, and the same name on all of its instances.
     */
    Optional<String> group();

    /**
     * The name of this host or pod as shown in the leadership history and the HTTP API. If unset, Incumbent uses the
     * {@code HOSTNAME} environment variable, or else the system's hostname.
     */
    Optional<String> hostname();

    /**
     * Where the lease is stored: {@code redis} or {@code postgresql}. With {@code postgresql}, safety depends on
     * PostgreSQL keeping its commits across a failover. Use the same value for all instances of a group, except while
     * you are switching.
     */
    @WithDefault("redis")
    LeaseStoreType leaseStore();

    /** The time to live (TTL) of the lease and the term. Down to 3 s, it requires no other timing setting. */
    @WithDefault("9s")
    Duration ttl();

    /**
     * The interval between lease renewals. A shorter one allows more attempts per TTL, but loads the stores more. With
     * a short TTL, the default is derived from it.
     */
    @WithDefault("3s")
    Duration renewInterval();

    /**
     * The safety margin for clock drift. It must be greater than zero. With a short TTL, the default is derived from
     * it.
     */
    @WithDefault("1s")
    Duration margin();

    /**
     * The timeout for a single election request to Redis or PostgreSQL. The default is shortened if the other timings
     * require it.
     */
    @WithDefault("1s")
    Duration callTimeout();

    /** How long a leader that is stepping down waits for its running fenced transactions to finish. */
    @WithDefault("2s")
    Duration drainTimeout();

    /** The number of lease renewals between checks that both stores name the same leader. */
    @WithDefault("10")
    int renewalsPerConsistencyCheck();

    /**
     * What the leader does while Redis is unavailable: {@code step-down} or {@code ride-through}. Ride-through can
     * cause two leaders if an asynchronous PostgreSQL replica is promoted.
     */
    @WithDefault("step-down")
    Timing.RedisOutage redisOutage();

    /**
     * What the leader does while it cannot renew its term in PostgreSQL: {@code step-down} or {@code ride-through}.
     * Ride-through changes the assumptions of the guarantees, and requires
     * {@code incumbent.election.lease-store=redis}.
     */
    @WithDefault("step-down")
    DatabaseOutage databaseOutage();

    /**
     * How long after its last renewal in PostgreSQL the leader may continue with
     * {@code incumbent.election.database-outage=ride-through}. The value must be longer than the TTL.
     */
    @WithDefault("5m")
    Duration databaseOutageLimit();

    /**
     * How long an instance with a higher {@code incumbent.instance.priority} must be eligible before the leader hands
     * over to it. If unset, there is no failback.
     */
    Optional<Duration> failbackDelay();

    /** What the leader does while PostgreSQL is unavailable. */
    enum DatabaseOutage {
        STEP_DOWN,
        RIDE_THROUGH
    }
}
