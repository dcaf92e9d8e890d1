package io.incumbent.election.redis;

import io.incumbent.election.loop.CurrentRole;
import io.incumbent.election.protocol.Role;
import io.incumbent.election.redis.client.RedisClient;
import io.incumbent.election.store.ElectionStores;
import io.incumbent.election.store.StoreCalls.CallKind;
import io.incumbent.election.store.Threads;
import io.incumbent.platform.config.InstanceIdentity;
import jakarta.inject.Singleton;
import java.time.Duration;
import java.util.Optional;

/**
 * Checks Redis while this instance is waiting for PostgreSQL. The election does not contact Redis until the instance
 * has registered in PostgreSQL, so a Redis problem would otherwise be reported only after PostgreSQL is available.
 * A failure is logged in the same way as any other Redis outage.
 */
@Singleton
public final class RedisStartupCheck {

    private static final Duration INTERVAL = Duration.ofSeconds(1);

    private final Optional<RedisClient> redis;
    private final RedisKeys keys;
    private final ElectionStores stores;
    private final InstanceIdentity identity;
    private final CurrentRole currentRole;

    RedisStartupCheck(
            Optional<RedisClient> redis,
            RedisKeys keys,
            ElectionStores stores,
            InstanceIdentity identity,
            CurrentRole currentRole) {
        this.redis = redis;
        this.keys = keys;
        this.stores = stores;
        this.identity = identity;
        this.currentRole = currentRole;
    }

    /** Checks Redis once per interval until this instance has registered or stopped. Does nothing without Redis. */
    public void start() {
        redis.ifPresent(client -> Threads.VIRTUAL.schedule(INTERVAL, () -> check(client)));
    }

    private void check(RedisClient client) {
        if (!identity.isRegistered() && !(currentRole.get() instanceof Role.Stopped)) {
            // The documented ACL does not allow PING, so send PTTL instead. The callback schedules the next check.
            stores.submit(CallKind.LEASE_READ, () -> client.commands().pttlAndAwait(keys.lease()), _ -> start());
        }
    }
}
