package io.incumbent.process.stores;

import static org.assertj.core.api.Assertions.assertThat;

import io.incumbent.Extended;
import io.incumbent.process.InstanceCluster;
import io.incumbent.process.stores.InjectedStoreFault.Fixture;
import io.incumbent.stores.NeedsProcesses;
import java.io.IOException;
import java.time.Duration;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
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

    private static final Map<InjectedStoreFault, Fixture> FIXTURES = new EnumMap<>(InjectedStoreFault.class);

    @BeforeAll
    static void injectFaults() throws Exception {
        for (var fault : InjectedStoreFault.values()) {
            FIXTURES.put(fault, Fixture.open(fault));
        }
        for (var fixture : FIXTURES.values()) {
            fixture.awaitLeader();
        }
        for (var fixture : FIXTURES.values()) {
            fixture.injectFault();
        }
        Awaitility.await("every cause is logged")
                .atMost(InstanceCluster.START_TIMEOUT)
                .pollDelay(OBSERVATION_PERIOD)
                .untilAsserted(() -> FIXTURES.forEach((fault, fixture) -> assertThat(warnings(fixture.lines()))
                        .as(fault.name())
                        .anyMatch(line -> line.contains(fault.cause()))));
        for (var fixture : FIXTURES.values()) {
            fixture.instance().stop();
        }
        for (var fixture : FIXTURES.values()) {
            fixture.instance().awaitExit();
        }
    }

    @AfterAll
    static void close() throws IOException {
        for (var fixture : FIXTURES.values()) {
            fixture.close();
        }
    }

    @ParameterizedTest
    @EnumSource
    void logsCauseConcisely(InjectedStoreFault fault) {
        var fixture = Objects.requireNonNull(FIXTURES.get(fault));
        var lines = fixture.linesSinceFault();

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
