package io.incumbent.process.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import io.incumbent.Extended;
import io.incumbent.process.Faults;
import io.incumbent.process.sessions.WorkAudit;
import io.incumbent.stores.NeedsProcesses;
import io.incumbent.stores.PostgresServer;
import io.incumbent.stores.RedisServer;
import java.util.Collections;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/**
 * Verifies that work within its deadline never overlaps, and that no fenced write commits out of order, despite
 * injected faults. By default, each kind of fault occurs once. {@code make chaos-run MODE=sessions} adds random ones.
 */
@Timeout(value = 5, unit = TimeUnit.HOURS)
@NeedsProcesses
@EnabledOnOs(OS.LINUX)
@Extended
class SessionChaosTest {

    @Test
    void workNeverOverlaps() throws Exception {
        int faults = Integer.getInteger("incumbent.chaos.faults", SessionChaos.Fault.values().length);
        long seed = Long.getLong("incumbent.chaos.seed", 1);
        try (var postgres = PostgresServer.startDurable();
                var redis = RedisServer.start();
                var chaos = new SessionChaos(postgres, redis, seed)) {
            var plan = chaos.plan(faults);
            Faults.injectAll("fault", plan, (round, fault) -> {
                var worker = chaos.inject(round, fault);
                if (round % 25 == 0) {
                    assertThat(WorkAudit.violations(chaos.spans())).isEmpty();
                }
                return worker.language();
            });
            chaos.awaitWork();
            chaos.awaitCommits(SessionChaos.Fault.values().length);

            var spans = chaos.spans();
            long commits = chaos.count("SELECT total FROM commits");
            long outOfOrder = chaos.count("SELECT out_of_order FROM commits");
            long stepDowns = chaos.countStepDowns();
            var violations = WorkAudit.violations(spans);
            System.out.println("chaos seed=" + seed + " faults=" + faults + " terms=" + spans.size() + " switchovers="
                    + stepDowns + " violations=" + violations.size() + " commits=" + commits + " rejected="
                    + chaos.countEvents("rejected") + " outOfOrder=" + outOfOrder);
            assertThat(violations).isEmpty();
            assertThat(outOfOrder).isZero();
            // The remaining checks fail if the run has proved too little.
            assertThat(spans).hasSizeGreaterThan(faults / 3);

            assertThat(commits).isGreaterThan(faults);
            assertThat(stepDowns).isGreaterThanOrEqualTo(Collections.frequency(plan, SessionChaos.Fault.STEP_DOWN));
        }
    }
}
