package io.incumbent.process.sessions;

import io.incumbent.stores.ProcessGroup;
import io.incumbent.stores.Program;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.postgresql.Driver;

/** The languages that have a session client. See {@link SessionWorker} for their test applications. */
public enum ClientLanguage {
    JAVA,
    PYTHON,
    GO;

    /** Returns the command that starts the test application, and builds it in the group's directory if necessary. */
    public List<String> command(ProcessGroup processes) throws IOException {
        return switch (this) {
            case JAVA ->
                List.of(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-Xmx48m",
                        "-XX:+UseSerialGC",
                        "-XX:TieredStopAtLevel=1",
                        "-cp",
                        location(SessionWorker.class) + File.pathSeparator + location(Driver.class),
                        SessionWorker.class.getName());
            case PYTHON ->
                List.of("env", "PYTHONPATH=clients/python", Program.PYTHON.path(), "-B", "src/test/clients/worker.py");
            case GO -> List.of(buildGo(processes).toString());
        };
    }

    static String location(Class<?> type) {
        return type.getProtectionDomain().getCodeSource().getLocation().getPath();
    }

    private static Path buildGo(ProcessGroup processes) throws IOException {
        var binary = processes.directory().resolve("go-worker");
        if (!Files.exists(binary)) {
            var build = List.of(
                    Program.GO.path(),
                    "build",
                    "-C",
                    "src/test/clients/go",
                    "-buildvcs=false",
                    "-o",
                    binary.toString());
            processes.run(build, processes.directory().resolve("go-build.log"), 300);
        }
        return binary;
    }
}
