package io.incumbent.process.outages;

import io.incumbent.Extended;
import io.incumbent.process.OutageSettings;
import io.incumbent.process.outages.WorkHost.Work;
import io.incumbent.stores.NeedsProcesses;
import io.incumbent.stores.RedisServer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/** Covers {@code redis-outage=ride-through}, which the short chaos runs leave at its default. */
@NeedsProcesses
@EnabledOnOs(OS.LINUX)
@Extended
class RedisRideThroughTest {

    /** The TTL is three renew intervals. */
    private static final int RENEWALS_BEYOND_TTL = 4;

    @Test
    void programOutlivesRedisOutage() throws Exception {
        try (var database = new OutageDatabase();
                var redis = RedisServer.start();
                var group = new OutageGroup(Work.PROGRAM, OutageSettings.RIDE_THROUGH, database, redis)) {
            group.start(1);
            group.awaitBaseline();

            redis.stop();
            group.leader().cluster.awaitRenewals(group.leader().instance(), RENEWALS_BEYOND_TTL);

            group.assertUninterrupted();
        }
    }
}
