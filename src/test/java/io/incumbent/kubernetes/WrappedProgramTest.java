package io.incumbent.kubernetes;

import io.incumbent.kubernetes.WrappedProgramScenario.Installation;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.condition.EnabledIfEnvironmentVariable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Wraps a static program in an otherwise empty image, which runs without root on a read-only file system. */
@NeedsCluster
@EnabledIfEnvironmentVariable(named = "INCUMBENT_NATIVE_IMAGE", matches = ".+")
@Execution(ExecutionMode.CONCURRENT)
class WrappedProgramTest {

    @AutoClose
    private static TestStores stores;

    @BeforeAll
    static void startStores() {
        stores = TestStores.start(Cluster.fromEnvironment(), TestImages.fromEnvironment(), "");
    }

    @ParameterizedTest
    @EnumSource
    void runsOnOneReplicaAndFailsNoRequestInPlannedChanges(Installation installation, @TempDir Path directory)
            throws IOException {
        var timer = new WrappedProgram(WrappedProgram.TIMER_IMAGE, List.of("/application"), false);

        WrappedProgramScenario.run(timer, installation, stores, directory);
    }
}
