package io.incumbent.process.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import io.incumbent.Extended;
import io.incumbent.Slice;
import io.incumbent.process.Faults;
import io.incumbent.stores.NeedsProcesses;
import io.incumbent.stores.PostgresServer;
import io.incumbent.stores.RedisServer;
import java.nio.file.Path;
import java.util.Collections;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/**
 * Verifies that the supervised program never runs on two instances at once, despite injected faults.
 * {@code make chaos-run} runs more rounds.
 */
@Timeout(value = 5, unit = TimeUnit.HOURS)
@NeedsProcesses
@EnabledOnOs(OS.LINUX)
@Extended
class RunChaosTest {

    private static final int ROUNDS = Integer.getInteger("incumbent.chaos.rounds", 0);

    @Test
    void programNeverRunsConcurrently(@TempDir Path records) throws Exception {
        var random = new SplittableRandom(Long.getLong("incumbent.chaos.seed", 1));
        var allFaults = RunFault.enabled(RunChaos.OUTAGE);
        var faults = ROUNDS == 0
                ? Slice.of(allFaults, 4)
                : Stream.generate(() -> allFaults.get(random.nextInt(allFaults.size())))
                        .limit(ROUNDS)
                        .toList();
        try (var postgres = PostgresServer.start();
                var redis = RedisServer.start();
                var chaos = new RunChaos(postgres, redis, records)) {
            Faults.injectAll("round", faults, (round, fault) -> {
                var run = chaos.inject(fault);
                if (round % 50 == 0 || round == faults.size()) {
                    chaos.assertNoOverlap();
                }
                return run;
            });
            System.out.println("chaos " + chaos.summary());
            // An outage soon after another fault may stop the program, because an instance cannot consent.
            assertThat(chaos.survivedOutages())
                    .as("PostgreSQL outages that the program survived")
                    .isGreaterThanOrEqualTo(Collections.frequency(faults, RunFault.POSTGRES_OUTAGE) / 4);
        }
    }
}
