package io.incumbent.process.sessions;

import static org.awaitility.Awaitility.await;

import io.incumbent.process.InstanceCluster;
import io.incumbent.process.InstanceProcess;
import io.incumbent.stores.LogTail;
import io.incumbent.stores.ProcessGroup;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/** A running test application that attaches a session. {@link SessionWorker} describes its events. */
public record ApplicationProcess(Process process, Path log) {

    /** The line feed excludes a line that is still being written. */
    private static final Pattern EVENT = Pattern.compile("(?m)^([a-z-]+) ([0-9]+) ([0-9]+)\n");

    public record Event(String name, long term, long micros) {}

    public static ApplicationProcess start(
            ProcessGroup processes, ClientLanguage language, Path socket, Map<String, String> settings)
            throws IOException {
        var environment = new HashMap<>(settings);
        environment.put("INCUMBENT_APPLICATION_SOCKET", socket.toString());
        var log = Files.createTempFile(processes.directory(), language + "-", ".log");
        return new ApplicationProcess(processes.start(language.command(processes), environment, log), log);
    }

    public List<Event> events() {
        return eventsIn(log);
    }

    public static List<Event> eventsIn(Path log) {
        try {
            return EVENT.matcher(Files.readString(log, StandardCharsets.ISO_8859_1))
                    .results()
                    .map(line -> new Event(line.group(1), Long.parseLong(line.group(2)), Long.parseLong(line.group(3))))
                    .toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns the first event with the name under a term of at least the given number. */
    Optional<Event> find(String name, long minimumTerm) {
        return events().stream()
                .filter(event -> event.name().equals(name) && event.term() >= minimumTerm)
                .findFirst();
    }

    Event awaitEvent(String name, long minimumTerm) {
        return await("'%s' under term %d or later in %s".formatted(name, minimumTerm, log.getFileName()))
                .atMost(InstanceCluster.START_TIMEOUT)
                .pollInterval(Duration.ofMillis(20))
                .until(() -> find(name, minimumTerm), Optional::isPresent)
                .orElseThrow();
    }

    void awaitLog(String regex) {
        LogTail.awaitMatch(log, Integer.MAX_VALUE, regex);
    }

    /** Sends an OS signal, such as {@code STOP}. */
    public void signal(String name) throws IOException {
        InstanceProcess.signal(process, name);
    }
}
