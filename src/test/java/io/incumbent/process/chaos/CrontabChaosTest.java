package io.incumbent.process.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import io.incumbent.Extended;
import io.incumbent.process.Faults;
import io.incumbent.stores.NeedsProcesses;
import io.incumbent.stores.PostgresServer;
import io.incumbent.stores.RedisServer;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/**
 * Verifies that {@code incumbent cron} records every scheduled time once, and that no run starts twice or overlaps its
 * predecessor, despite injected faults. By default, every kind of fault occurs once. {@code make chaos-run
 * MODE=crontab} injects many more.
 */
@Timeout(value = 5, unit = TimeUnit.HOURS)
@NeedsProcesses
@EnabledOnOs(OS.LINUX)
@Extended
class CrontabChaosTest {

    @Test
    void everyScheduledTimeHasOneRecordAndAtMostOneStart() throws Exception {
        long seed = Long.getLong("incumbent.chaos.seed", 1);
        var random = new SplittableRandom(seed);
        var faults = CrontabFault.plan(Integer.getInteger("incumbent.chaos.crontab-faults", 0), random);
        try (var postgres = PostgresServer.startDurable();
                var redis = RedisServer.start();
                var chaos = new CrontabChaos(postgres, redis, random)) {
            try {
                chaos.start();
                Faults.injectAll("fault", faults, (_, fault) -> chaos.inject(fault));
                verify(chaos.finish(), seed);
            } catch (AssertionError | RuntimeException e) {
                System.out.println(chaos.logs());
                throw e;
            }
        }
    }

    private static void verify(CrontabAudit audit, long seed) {
        System.out.println("chaos seed=%d results=%s interruptedBeforeStart=%d"
                .formatted(seed, audit.results(), audit.interruptedBeforeStart()));
        audit.violations().forEach(violation -> System.out.println("chaos violation: " + violation));
        assertThat(audit.violations()).isEmpty();
        assertThat(audit.results())
                .as("the results without which the run has proved too little")
                .containsKeys("succeeded", "failed", "timed_out", "skipped", "interrupted");
    }
}
