package io.incumbent.process.outages;

import static org.assertj.core.api.SoftAssertions.assertSoftly;

import io.incumbent.process.OutageSettings;
import io.incumbent.stores.NeedsProcesses;
import io.incumbent.stores.ProcessGroup;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/**
 * Verifies that Patroni and Sentinel, with their default timings and asynchronous replicas, need no special procedure.
 * The zone with both primaries is cut off, so both stores lose writes that they have acknowledged. Groups share neither
 * rows nor keys, so one partition covers every combination of settings.
 */
@Tag("patroni")
@NeedsProcesses
@EnabledOnOs(OS.LINUX)
@Timeout(value = 30, unit = TimeUnit.MINUTES)
class PatroniPartitionTest {

    @Test
    void programsNeverOverlapAndTermsOnlyIncrease() throws Exception {
        try (var processes = ProcessGroup.named("incumbent-patroni").open();
                var scenario = new PatroniPartition(processes)) {
            scenario.awaitStores();
            startGroups(scenario);
            try {
                scenario.partition();
                scenario.heal();
            } finally {
                scenario.groups().forEach(group -> print(group, scenario.timeline(group)));
            }
            assertSoftly(softly -> scenario.groups()
                    .forEach(group -> softly.assertThat(scenario.timeline(group).violations())
                            .as(group::describe)
                            .isEmpty()));
        }
    }

    private static void startGroups(PatroniPartition scenario) throws IOException {
        for (boolean leaderInside : List.of(true, false)) {
            for (var outage : List.of(OutageSettings.STEP_DOWN, OutageSettings.RECOMMENDED)) {
                scenario.startGroup(leaderInside, outage, Duration.ofSeconds(9));
                scenario.startGroup(leaderInside, outage, Duration.ofSeconds(30));
            }
        }
    }

    private static void print(ZoneGroup group, ProgramTimeline timeline) {
        System.out.println("chaos " + group + ": " + timeline);
        timeline.violations().forEach(violation -> System.out.println("chaos violation: " + group + ": " + violation));
    }
}
