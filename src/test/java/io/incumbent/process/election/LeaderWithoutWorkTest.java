package io.incumbent.process.election;

import static org.assertj.core.api.Assertions.assertThat;

import io.incumbent.Extended;
import io.incumbent.process.InstanceCluster;
import io.incumbent.process.OperatedGroup;
import io.incumbent.stores.NeedsProcesses;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** An instance without a program yields to one with a program. The simulation checks the other orders of events. */
@Extended
@NeedsProcesses
@EnabledOnOs(OS.LINUX)
@Timeout(600)
class LeaderWithoutWorkTest {

    @TempDir
    private Path directory;

    @Test
    void handsOverToAnInstanceWithAProgramAndIsNoSuccessorForAnOperator() throws Exception {
        try (var group = new OperatedGroup(directory, "postgresql", InstanceCluster.STABLE_TIMINGS)) {
            var plain = group.cluster.start(Map.of("INCUMBENT_INSTANCE_PRIORITY", "5"));
            group.awaitLeadership(plain);

            var program = group.cluster.run(Map.of(), "run", "--", "sh", "-c", "echo began; exec sleep 600");
            program.awaitLog("began");
            group.awaitStandby(plain);

            var transfer = group.post(plain, "/leadership/transfer", Map.of("to", group.cluster.id(plain)));
            assertThat(transfer.asString()).contains("cannot-lead", "neither a program nor a session socket");
            assertThat(group.stepDown(plain, 0).asString()).contains("cannot-lead");
            assertThat(group.endReasons()).containsExactly("no_work", "null");
        }
    }
}
