package io.incumbent.election.routing;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Verifies that the labels and slice names in the code match the Service selector and the Role in the Helm chart. */
class ChartContractTest {

    private static final Path TEMPLATES = Path.of("helm/incumbent/templates");

    @Test
    void serviceSelectsLeaderLabel() throws IOException {
        assertThat(Files.readString(TEMPLATES.resolve("_routing.tpl")))
                .contains("\n" + PodLabelWriter.LABEL + ": " + PodLabelWriter.LEADER + "\n");
    }

    @Test
    void roleListsLeaderSliceNames() throws IOException {
        var role = Files.readString(TEMPLATES.resolve("role.yaml"));
        for (var family : AddressFamily.values()) {
            var slice = new LeaderSlice(
                    "%s", family, new PodIdentity("web", "a", "1"), "node", Optional.empty(), SlicePort.http(8080));
            assertThat(role).contains("\"" + slice.name() + "\"");
        }
    }
}
