package io.incumbent.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import io.incumbent.cli.CliEntries;
import io.incumbent.election.session.SessionEntries;
import io.incumbent.stores.Program;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/** The interfaces that must not change by accident, each with its {@link Baseline} and its collector. */
enum ReleasedInterface {
    HTTP,
    KEYS,
    CHART,
    METRICS,
    CLI,
    SESSION_PROTOCOL,
    JAVA_CLIENT,
    PYTHON_CLIENT,
    GO_CLIENT;

    Baseline baseline() {
        var name = name().toLowerCase(Locale.ROOT).replace('_', '-');
        return new Baseline(Path.of("src/test/resources/released", name + ".txt"));
    }

    Set<String> currentEntries() throws Exception {
        return switch (this) {
            case HTTP -> HttpEntries.collect();
            case KEYS -> SettingEntries.collect();
            case CHART -> SchemaEntries.ofChart();
            case METRICS -> MetricEntries.collect();
            case CLI -> CliEntries.collect();
            case SESSION_PROTOCOL -> SessionEntries.collect();
            case JAVA_CLIENT -> JavaClientEntries.collect();
            case PYTHON_CLIENT ->
                outputOf(Program.PYTHON.path(), "-B", "src/test/compatibility/python_api.py", "clients/python");
            case GO_CLIENT -> outputOf(Program.GO.path(), "run", "src/test/compatibility/go_api.go", "clients/go");
        };
    }

    /** Returns the released entries that the checkout breaks, except for {@link IntentionalChanges}. */
    List<String> brokenEntries() throws Exception {
        return baseline().brokenBy(currentEntries()).stream()
                .filter(entry -> !IntentionalChanges.ENTRIES.contains(entry))
                .toList();
    }

    private static Set<String> outputOf(String... command) throws IOException, InterruptedException {
        var process = new ProcessBuilder(command)
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        var lines = process.inputReader().readAllLines();
        assertThat(process.waitFor()).as("exit code of %s", List.of(command)).isZero();
        return Set.copyOf(lines);
    }
}
