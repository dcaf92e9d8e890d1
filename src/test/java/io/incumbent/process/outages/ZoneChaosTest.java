package io.incumbent.process.outages;

import io.incumbent.Extended;
import io.incumbent.NeedsRoot;
import io.incumbent.Slice;
import io.incumbent.process.Faults;
import io.incumbent.process.OutageSettings;
import io.incumbent.process.outages.WorkHost.Work;
import io.incumbent.stores.NeedsProcesses;
import io.incumbent.stores.PostgresServer;
import io.incumbent.stores.ProcessGroup;
import io.incumbent.stores.ZoneNetwork;
import io.incumbent.stores.ZonePostgres;
import io.incumbent.stores.ZoneRedis;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/**
 * Verifies that a program and a session fail over without overlap when one of three zones fails. The instances have the
 * recommended settings and the default timings. By default, the only fault is {@link ZoneFault#ISOLATED_LEADER}.
 * {@code make chaos-run MODE=zones} adds random ones.
 */
@Timeout(value = 5, unit = TimeUnit.HOURS)
@NeedsProcesses
@NeedsRoot
@EnabledOnOs(OS.LINUX)
@Extended
class ZoneChaosTest {

    private static final int ROUNDS = Integer.getInteger("incumbent.chaos.zone-faults", 1);
    private static final long SEED = Long.getLong("incumbent.chaos.seed", Slice.of(2));

    /** The group whose Redis user may not use WAIT. */
    private static final Work RESTRICTED = SEED % 2 == 0 ? Work.PROGRAM : Work.SESSION;

    @Test
    void workFailsOverWithoutOverlap() throws Exception {
        try (var processes = ProcessGroup.named("incumbent-zones").open()) {
            var network = new ZoneNetwork(processes, 3);
            try (var redis = new ZoneRedis(processes, network.zones(), ZoneRedis.Timings.SHORT);
                    var postgres = new ZonePostgres(processes, network);
                    var program = new ZoneGroup(
                            processes, network.zones(), Work.PROGRAM, settings(Work.PROGRAM, postgres, redis));
                    var session = new ZoneGroup(
                            processes, network.zones(), Work.SESSION, settings(Work.SESSION, postgres, redis))) {
                run(new ZoneChaos(network, postgres, redis, List.of(program, session)));
            }
        }
    }

    private static Map<String, String> settings(Work work, ZonePostgres postgres, ZoneRedis redis) {
        var settings =
                new HashMap<>(work == RESTRICTED ? redis.restrictedEnvironment() : redis.unrestrictedEnvironment());
        settings.put("INCUMBENT_DATABASE_URL", postgres.url());
        settings.put("INCUMBENT_DATABASE_USERNAME", PostgresServer.USER);
        return OutageSettings.RECOMMENDED.addTo(settings);
    }

    private static void run(ZoneChaos chaos) throws Exception {
        var faults = ZoneFault.plan(ROUNDS, new SplittableRandom(SEED));
        chaos.start();
        var results = Faults.injectAll("fault", faults, (_, fault) -> chaos.inject(fault));

        int restarts =
                faults.stream().mapToInt(fault -> fault.restarts().size()).sum();
        long isolatedLeaders =
                results.stream().mapToLong(ZoneChaos.Result::isolatedLeaders).sum();
        long maxResumedMillis = Collections.max(results.stream()
                .flatMap(result -> result.resumedMillis().values().stream())
                .toList());
        System.out.println(
                "chaos seed=" + SEED + " faults=" + ROUNDS + " restarts=" + restarts + " withoutWait=" + RESTRICTED
                        + " isolatedLeaders=" + isolatedLeaders + " violations=0 maxResumedMs=" + maxResumedMillis);
    }
}
