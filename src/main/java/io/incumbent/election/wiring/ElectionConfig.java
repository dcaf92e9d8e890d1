package io.incumbent.election.wiring;

import io.incumbent.election.protocol.Timing;
import io.incumbent.election.store.LeaseStoreType;
import io.smallrye.config.ConfigMapping;
import io.smallrye.config.WithDefault;
import java.time.Duration;
import java.util.Optional;

/** Election settings. See docs/configuration.md for all keys and docs/leader-election.md for the protocol. */
@ConfigMapping(prefix = "incumbent.election")
public interface ElectionConfig {

    /** The name of the election group. The name can contain letters, digits, dots, hyphens, and underscores. */
    @WithDefault("default")
    String group();

    /**
     * Not supported. Incumbent generates a new instance ID at every startup, and does not start if this key is set. Set
     * {@code incumbent.instance.name} instead.
     */
    Optional<String> instanceId();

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

    /** The time to live (TTL) of the lease and the term. */
    @WithDefault("9s")
    Duration ttl();

    /**
     * The interval between lease renewals. A shorter interval puts more load on Redis and PostgreSQL. With a longer
     * interval, the leader has fewer chances to renew before its leadership expires.
     */
    @WithDefault("3s")
    Duration renewInterval();

    /**
     * The safety margin for clock drift. After each renewal, the leader considers its leadership valid for
     * {@code ttl - margin}. The value must be greater than zero.
     */
    @WithDefault("1s")
    Duration margin();

    /** The timeout for a single election request to Redis or PostgreSQL. */
    @WithDefault("1s")
    Duration callTimeout();

    /** How long a leader that is stepping down waits for its running fenced transactions to finish. */
    @WithDefault("2s")
    Duration drainTimeout();

    /**
     * The number of lease renewals between consistency checks. Each check verifies that Redis and PostgreSQL name the
     * same leader.
     */
    @WithDefault("10")
    int renewalsPerConsistencyCheck();

    /**
     * What the leader does while Redis is unavailable. With {@code step-down}, it gives up leadership. With
     * {@code ride-through}, it remains the leader and relies on its PostgreSQL term alone, which can cause two leaders
     * if an asynchronous PostgreSQL replica is promoted. This setting is ignored if
     * {@code incumbent.election.lease-store} is {@code postgresql}.
     */
    @WithDefault("step-down")
    Timing.RedisOutage redisOutage();

    /**
     * What the leader does while it cannot renew its term in PostgreSQL. The value is {@code step-down} or
     * {@code ride-through}. Ride-through changes the assumptions of the guarantees, and requires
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
     * over to it. If unset, the leader remains the leader regardless of priorities.
     */
    Optional<Duration> failbackDelay();

    /** What the leader does while PostgreSQL is unavailable. */
    enum DatabaseOutage {
        STEP_DOWN,
        RIDE_THROUGH
    }
}
