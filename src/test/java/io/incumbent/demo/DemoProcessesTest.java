package io.incumbent.demo;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.incumbent.stores.ProcessGroup;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DemoProcessesTest {

    @Test
    void restartAfterShutdownLeavesNoFiles(@TempDir Path directory) throws Exception {
        var processes = new DemoProcesses(
                DemoOptions.from(Map.of()),
                directory.resolve("application/missing.jar"),
                ProcessGroup.named("incumbent-demo"),
                new DemoLogs(directory));
        processes.open();
        processes.stop();

        assertThatIOException().isThrownBy(() -> processes.start(1)).withMessageContaining("during shutdown");
        assertThat(processes.directory()).doesNotExist();
    }
}
