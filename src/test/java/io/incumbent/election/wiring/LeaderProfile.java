package io.incumbent.election.wiring;

import io.incumbent.Slice;
import io.incumbent.stores.PostgresResource;
import io.incumbent.stores.RedisResource;
import io.quarkus.test.junit.QuarkusTestProfile;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/** Runs the full application as the leader, with dedicated stores and an unreachable delivery target. */
public final class LeaderProfile implements QuarkusTestProfile {

    /** The leadership validity period after a renewal. */
    public static final Duration VALIDITY_PERIOD = Duration.ofMillis(5500);

    /** The connection pool size. Half of the test {@link Slice}s use 5 instead of 20, to also cover small pools. */
    private static final int POOL_SIZE = Integer.getInteger("incumbent.stress.connections", Slice.of(2) == 0 ? 20 : 5);

    @Override
    public List<TestResourceEntry> testResources() {
        return List.of(new TestResourceEntry(PostgresResource.class), new TestResourceEntry(RedisResource.class));
    }

    @Override
    public boolean disableGlobalTestResources() {
        return true;
    }

    @Override
    public Map<String, String> getConfigOverrides() {
        return Map.of(
                "incumbent.dispatch.url", "http://127.0.0.1:1/signals",
                // The metrics of schedules exist only if there is a schedule. This one fires on leap days.
                "incumbent.schedules.rare.cron", "0 0 29 2 *",
                "incumbent.pool.max-size", Integer.toString(POOL_SIZE),
                "incumbent.election.ttl", "6s",
                "incumbent.election.margin", "500ms",
                // Long enough that a one-second stall of the machine does not look like a missed renewal.
                "incumbent.election.renew-interval", "2s",
                "incumbent.log.leadership-level", "INFO");
    }
}
