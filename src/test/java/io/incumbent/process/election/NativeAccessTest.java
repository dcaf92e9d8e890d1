package io.incumbent.process.election;

import static org.assertj.core.api.Assertions.assertThat;

import io.incumbent.JvmOnly;
import io.incumbent.platform.time.SystemTicker;
import io.incumbent.stores.NeedsProcesses;
import io.incumbent.stores.ProcessGroup;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/**
 * Tests the fallback clock. The preferred clock includes time spent in system suspend, and reading it requires native
 * access. The packaged JAR enables native access, but a JVM option can deny it.
 */
@NeedsProcesses
@EnabledOnOs(OS.LINUX)
@JvmOnly("Only a JVM can deny native access")
class NativeAccessTest {

    private static final int TIMEOUT_SECONDS = 120;

    /** A small program that reads the clock twice. It needs no third-party libraries on its class path. */
    static final class ClockReader {

        private ClockReader() {}

        public static void main(String[] arguments) {
            var ticker = SystemTicker.create(System.out::println);
            long first = ticker.nanos();
            System.out.println(ticker.nanos() - first >= 0 ? "read" : "went back");
        }
    }

    @Test
    void fallsBackAndWarnsOnceWhenNativeAccessIsDenied() throws Exception {
        try (var processes = ProcessGroup.named("incumbent-native").open()) {
            var log = processes.directory().resolve("log");
            var java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
            processes.run(
                    List.of(java, "--illegal-native-access=deny", "-cp", classPath(), ClockReader.class.getName()),
                    log,
                    TIMEOUT_SECONDS);

            var output = Files.readAllLines(log);
            assertThat(output).hasSize(2);
            assertThat(output.getFirst()).contains("Illegal native access");
            assertThat(output.getLast()).isEqualTo("read");
        }
    }

    private static String classPath() {
        return location(ClockReader.class) + File.pathSeparator + location(SystemTicker.class);
    }

    private static Path location(Class<?> type) {
        return Path.of(type.getProtectionDomain().getCodeSource().getLocation().getPath());
    }
}
