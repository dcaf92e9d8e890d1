package io.incumbent.process.sessions;

import static org.assertj.core.api.Assertions.assertThat;

import io.incumbent.process.sessions.SessionGroup.Sidecar;
import io.incumbent.stores.NeedsProcesses;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests planned changes with each client, during steps that outlast the stop timeout and the validity period. */
@Timeout(600)
@NeedsProcesses
@Tag("programs")
@EnabledOnOs(OS.LINUX)
class LongStepTest {

    /** The work does not finish stopping while this file exists. */
    private final Path holdFile;

    LongStepTest(@TempDir Path directory) {
        holdFile = directory.resolve("hold");
    }

    @ParameterizedTest
    @EnumSource
    void plannedChangesCauseNoOverlap(ClientLanguage language) throws IOException {
        try (var group = SessionGroup.withShortStopTimeout(Map.of())) {
            var a = group.startInstance("a", 0);
            var b = group.startInstance("b", 0);
            var onA = attach(group, a, language);
            long term = onA.awaitEvent("step", 0).term();
            var onB = attach(group, b, language);

            // A switchover
            hold(group);
            group.cluster.run(Map.of(), "step-down", "--term", Long.toString(term));
            term = releaseAndAwaitSuccessor(group, term, onB, onA);

            // A deployment of the application
            hold(group);
            onB.process().destroy();
            term = releaseAndAwaitSuccessor(group, term, onA, onB);

            // A restart of the instance
            onB = attach(group, b, language);
            hold(group);
            a.instance().stop();
            releaseAndAwaitSuccessor(group, term, onB, onA);
            a.instance().awaitExit();

            assertThat(group.cluster.rows("SELECT cause FROM work_failures")).isEmpty();
            assertThat(group.cluster.rows("SELECT term FROM leadership_history WHERE work_overran"))
                    .isEmpty();
        }
    }

    private ApplicationProcess attach(SessionGroup group, Sidecar sidecar, ClientLanguage language) throws IOException {
        return group.attach(sidecar, language, Map.of("HOLD_FILE", holdFile.toString()));
    }

    private void hold(SessionGroup group) throws IOException {
        group.cluster.awaitStandbys(1);
        Files.createFile(holdFile);
    }

    /** Holds the step beyond the limit that a forced command would enforce, and returns the successor's term. */
    private long releaseAndAwaitSuccessor(
            SessionGroup group, long term, ApplicationProcess successor, ApplicationProcess predecessor)
            throws IOException {
        group.awaitOverdueForOneTtl(term);
        Files.delete(holdFile);
        var start = successor.awaitEvent("step", term + 1);
        assertThat(start.micros())
                .isGreaterThan(predecessor.awaitEvent("stopped", term).micros());
        return start.term();
    }
}
