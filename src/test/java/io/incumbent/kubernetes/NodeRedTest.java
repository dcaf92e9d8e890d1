package io.incumbent.kubernetes;

import io.incumbent.kubernetes.WrappedProgramScenario.Installation;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Wraps unmodified Node-RED. The nodes need the image from {@code src/test/application/node-red/build-image}. */
@NeedsCluster
class NodeRedTest {

    private static final WrappedProgram NODE_RED = new WrappedProgram(
            "localhost/incumbent-test-node-red:1",
            List.of("node", "/app/node_modules/node-red/red.js", "--userDir", "/data", "/app/flows.json"),
            true);

    @ParameterizedTest
    @EnumSource
    void runsOnOneReplicaAndFailsNoRequestInPlannedChanges(Installation installation, @TempDir Path directory)
            throws IOException {
        try (var stores = TestStores.start(Cluster.fromEnvironment(), TestImages.fromEnvironment(), "")) {
            WrappedProgramScenario.run(NODE_RED, installation, stores, directory);
        }
    }
}
