package io.incumbent.process.stores;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertAll;

import io.incumbent.Extended;
import io.incumbent.process.InstanceCluster;
import io.incumbent.process.InstanceProcess;
import io.incumbent.process.OperatedGroup;
import io.incumbent.stores.NeedsProcesses;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Verifies that a store fault is logged concisely. The log must state the cause in a few lines, without duplicates or
 * stack traces. Each fault is injected into a separate instance, and all instances run concurrently.
 */
@NeedsProcesses
@Extended
class StoreFaultLoggingTest {

    /** Many calls fail during this period, which is enough to expose any repeated log message. */
    private static final Duration OBSERVATION_PERIOD = Duration.ofSeconds(20);

    /**
     * The maximum number of log lines for one fault and the following shutdown. It covers the failure of each store,
     * the loss of leadership, the missing leader, and one line per pool. Messages are not repeated, so the limit does
     * not depend on the length of the outage.
     */
    private static final int MAX_LINES = 14;

    private static final Map<InjectedStoreFault, List<String>> LINES_SINCE_FAULT =
            new EnumMap<>(InjectedStoreFault.class);
    private static final List<AutoCloseable> RESOURCES = new ArrayList<>();

    private record Victim(InjectedStoreFault fault, OperatedGroup group, InstanceProcess instance) {

        List<String> lines() {
            return group.cluster.log(instance).lines().toList();
        }
    }

    @BeforeAll
    static void injectFaults(@TempDir Path directory) throws Exception {
        var victims = new ArrayList<Victim>();
        for (var fault : InjectedStoreFault.values()) {
            var own = Files.createDirectory(directory.resolve(fault.name()));
            var group = new OperatedGroup(own, "redis", InstanceCluster.STALL_TOLERANT_TIMINGS);
            RESOURCES.add(group);
            victims.add(new Victim(fault, group, group.cluster.start()));
        }
        victims.forEach(victim -> victim.group().cluster.awaitLeader());
        var linesBefore = new HashMap<Victim, Integer>();
        for (var victim : victims) {
            linesBefore.put(victim, victim.lines().size());
            victim.fault().inject(victim.group(), RESOURCES);
        }
        Awaitility.await("every cause is logged")
                .atMost(InstanceCluster.START_TIMEOUT)
                .pollDelay(OBSERVATION_PERIOD)
                .untilAsserted(() -> victims.forEach(victim -> assertThat(warnings(victim.lines()))
                        .as(victim.fault().name())
                        .anyMatch(line -> line.contains(victim.fault().cause()))));
        victims.forEach(victim -> victim.instance().stop());
        victims.forEach(victim -> victim.instance().awaitExit());
        linesBefore.forEach((victim, count) -> LINES_SINCE_FAULT.put(
                victim.fault(), victim.lines().stream().skip(count).toList()));
    }

    @AfterAll
    static void close() {
        assertAll(RESOURCES.reversed().stream().map(resource -> resource::close));
    }

    @ParameterizedTest
    @EnumSource
    void logsCauseConcisely(InjectedStoreFault fault) {
        var lines = Objects.requireNonNull(LINES_SINCE_FAULT.get(fault));

        assertThat(lines)
                .as("only log lines, no stack traces")
                .allMatch(line -> line.matches("\\d{4}-\\d\\d-\\d\\d .*"));
        assertThat(lines.stream().map(StoreFaultLoggingTest::normalize)).doesNotHaveDuplicates();
        assertThat(lines).hasSizeLessThanOrEqualTo(MAX_LINES);
    }

    /** Removes the timestamp and thread, and masks numbers so that lines that differ only in numbers are equal. */
    private static String normalize(String line) {
        return line.replaceFirst("^\\S+ \\S+ ", "")
                .replaceFirst("\\([^)]*\\)", "")
                .replaceAll("\\d+", "#");
    }

    private static List<String> warnings(List<String> lines) {
        return lines.stream().filter(line -> line.contains(" WARN ")).toList();
    }
}
