package io.incumbent.process.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import io.incumbent.Extended;
import io.incumbent.process.chaos.CronAudit.Outcome;
import io.incumbent.stores.NeedsProcesses;
import io.incumbent.stores.PostgresServer;
import io.incumbent.stores.RedisServer;
import java.util.concurrent.TimeUnit;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/**
 * Verifies that a cron job never starts twice for a tick and is never skipped in silence, despite injected faults. By
 * default, it runs until every kind of fault has occurred. {@code make chaos-run MODE=cron} runs many more ticks, and
 * needs a machine that keeps up.
 */
@Timeout(value = 5, unit = TimeUnit.HOURS)
@NeedsProcesses
@EnabledOnOs(OS.LINUX)
@Extended
class CronChaosTest {

    @Test
    void jobRunsOncePerTickOrReportsWhyNot() throws Exception {
        int ticks = CronChaos.TICKS;
        long seed = Long.getLong("incumbent.chaos.seed", 1);
        try (var postgres = PostgresServer.startDurable();
                var redis = RedisServer.start();
                var chaos = new CronChaos(postgres, redis, seed)) {
            for (int tick = 1; tick <= ticks || !chaos.hasCoveredEveryCase(); tick++) {
                assertThat(tick)
                        .as("ticks needed to cover every case; faults: %s", chaos.faultCounts())
                        .isLessThan(ticks + 50);
                chaos.tick(tick);
                if (tick % 25 == 0) {
                    System.out.println("chaos tick=" + tick + " faults=" + chaos.faultCounts());
                }
            }

            var softly = new SoftAssertions();
            for (var job : CronChaos.JOBS) {
                var audit = chaos.audit(job);
                System.out.println("chaos job=" + job + " " + audit.summary());
                audit.violations().forEach(violation -> System.out.println("chaos violation: " + violation));
                softly.assertThat(audit.violations())
                        .as("violations of %s", job)
                        .isEmpty();
                // The remaining checks fail if the run has proved too little, for example on an overloaded machine.
                softly.assertThat(audit.ticks(Outcome.COMPLETED))
                        .as("completed ticks of %s", job)
                        .isGreaterThan(ticks / 3);
                softly.assertThat(audit.quietSkips())
                        .as("skips of %s that printed nothing", job)
                        .isGreaterThan(ticks / 3);
                if (!CronChaos.SHORT_RUN) {
                    softly.assertThat(audit.lateStarts() + audit.ticks(Outcome.MERGED))
                            .as("ticks of %s that were distorted by late invocations", job)
                            .isLessThanOrEqualTo(ticks / 10);
                }
            }
            System.out.println("chaos seed=" + seed + " faults=" + chaos.faultCounts());
            softly.assertThat(chaos.faultCounts().values().stream()
                            .mapToInt(Integer::intValue)
                            .sum())
                    .as("injected faults")
                    .isGreaterThanOrEqualTo(ticks / 10);
            softly.assertAll();
        }
    }
}
