package io.incumbent.webhook.dispatch;

import static io.incumbent.webhook.dispatch.TargetQueue.TIMEOUT;
import static java.util.Collections.nCopies;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.incumbent.Slice;
import io.incumbent.stores.NeedsServers;
import io.incumbent.targets.TargetServer;
import io.incumbent.targets.TargetServer.Language;
import io.incumbent.targets.TargetServer.Limits;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests delivery to the built-in HTTP servers of Node.js, Python, and the JDK. */
@Tag("programs")
@NeedsServers
@Timeout(300)
class RealTargetsTest {

    /**
     * Returns the server language to test in this run. To save time, {@link Slice} selects only one, because server
     * behavior rarely changes.
     */
    static List<Language> languages() {
        return Slice.of(List.of(Language.values()), Language.values().length);
    }

    private TargetQueue queue;

    @BeforeEach
    void openQueue() {
        queue = new TargetQueue();
    }

    @AfterEach
    void closeQueue() {
        queue.close();
    }

    @ParameterizedTest
    @MethodSource("languages")
    void neverAttributesResponseToWrongSignal(Language language) throws IOException {
        try (var target = TargetServer.start(language, Limits.NONE)) {
            var failingIds = queue.database().insertSignals(30, "s500");
            var slowIds = queue.database().insertSignals(60, "late");
            var timedOutIds = queue.database().insertSignals(5, "too-late");
            try (var _ = queue.startDispatcher(target.url(), 8, Map.of("timeout", "2s"))) {
                await("the slow deliveries complete")
                        .atMost(TIMEOUT)
                        .until(() -> queue.completedSignalIds().size() >= slowIds.size());
                await("responses after the timeout")
                        .atMost(TIMEOUT)
                        .until(() -> timedOutIds.stream()
                                .allMatch(id -> target.completedSignals().contains(id.toString())));
            }

            assertThat(queue.statuses(slowIds)).containsOnly("COMPLETED");
            assertThat(queue.statuses(failingIds)).doesNotContain("COMPLETED", "DEAD");
            assertThat(queue.statuses(timedOutIds)).doesNotContain("COMPLETED", "DEAD");
        }
    }

    static Stream<Arguments> languagesThatCloseConnections() {
        return languages().stream()
                .flatMap(language ->
                        Stream.of(new Limits(3, 0), new Limits(0, 10)).map(limits -> Arguments.of(language, limits)));
    }

    @ParameterizedTest
    @MethodSource("languagesThatCloseConnections")
    void connectionClosedByTargetDoesNotCountAsAttempt(Language language, Limits limits) throws IOException {
        try (var target = TargetServer.start(language, limits)) {
            queue.database().insertSignals(200);
            try (var _ = queue.startDispatcher(target.url(), 4, Map.of("rate", "60"))) {
                queue.awaitStatusCounts("COMPLETED=200");
            }

            queue.assertAllCompletedOnFirstAttempt();
            assertThat(target.completedSignals()).hasSize(200);
            assertThat(target.clientPorts()).as("the target closed connections").hasSizeGreaterThan(20);
        }
    }

    @ParameterizedTest
    @MethodSource("languages")
    void partialResponseFromKilledTargetCountsAsFailure(Language language) throws IOException {
        try (var target = TargetServer.start(language, Limits.NONE)) {
            var signals = queue.database().insertSignals(8, "half");
            try (var _ = queue.startDispatcher(target.url(), 8, Map.of("timeout", "60s"))) {
                await("partial responses")
                        .atMost(TIMEOUT)
                        .until(() -> target.journal().size() == 8);
                target.kill();
                await("failures")
                        .atMost(TIMEOUT)
                        .until(() -> queue.statuses(signals).equals(nCopies(8, "FAILED")));
                assertThat(target.completedSignals()).isEmpty();

                target.restart();
                queue.awaitStatusCounts("COMPLETED=8");
            }
            queue.assertCompletedSignalsWereDelivered(target);
        }
    }
}
