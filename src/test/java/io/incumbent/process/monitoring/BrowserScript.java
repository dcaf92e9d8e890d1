package io.incumbent.process.monitoring;

import static org.assertj.core.api.Assertions.assertThat;

import io.incumbent.process.InstanceProcess;
import io.incumbent.stores.ProcessGroup;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Runs the scripts in {@code src/test/web}, which drive a browser. */
final class BrowserScript {

    private BrowserScript() {}

    /** Returns the URL of the web UI of an instance or an observer. */
    static String pageUrl(InstanceProcess instance) {
        return "http://127.0.0.1:%d/".formatted(instance.httpPort());
    }

    /** Runs a script to completion. If it fails, the assertion error contains its output. */
    static void run(String script, List<String> arguments) throws IOException, InterruptedException {
        try (var processes = ProcessGroup.named("browser").open()) {
            var log = processes.directory().resolve("script.log");
            int status = start(processes, script, arguments, log).waitFor();
            assertThat(status).as(Files.readString(log)).isZero();
        }
    }

    /** Starts a script, which runs until it exits or {@code processes} is closed. */
    static Process start(ProcessGroup processes, String script, List<String> arguments, Path log) throws IOException {
        var command = Stream.concat(Stream.of("node", "src/test/web/" + script), arguments.stream());
        return processes.start(
                command.toList(), Map.of("CHROMIUM", System.getenv().getOrDefault("CHROMIUM", "chromium")), log);
    }
}
