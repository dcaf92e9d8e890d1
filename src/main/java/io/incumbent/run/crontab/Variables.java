package io.incumbent.run.crontab;

import io.incumbent.platform.os.HostTimeZone;
import java.nio.charset.StandardCharsets;
import java.time.ZoneId;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** The variables that a crontab has set up to the current line. */
final class Variables {

    /** The variables that hold the name of the job's user, and that the file cannot set. */
    static final Set<String> USER_NAMES = Set.of("LOGNAME", "USER");

    static final int MAX_COUNT = 1000;

    /** Linux accepts at most this size for one variable. Applying it to their sum leaves room for the command. */
    static final int MAX_BYTES = 128 * 1024;

    /** An immutable copy, which all jobs up to the next assignment share. */
    record Snapshot(Map<String, String> values, String digest) {}

    private final HostTimeZone timeZone;
    private final SortedMap<String, String> values = new TreeMap<>();
    private int bytes;
    private Optional<ZoneId> zone = Optional.empty();
    private Optional<Snapshot> snapshot = Optional.empty();

    Variables(HostTimeZone timeZone) {
        this.timeZone = timeZone;
    }

    void set(Assignment assignment, Consumer<String> warnings) throws LineException {
        var name = assignment.name();
        var value = assignment.value();
        if (USER_NAMES.contains(name)) {
            warnings.accept(name + " is ignored, because it is always the name of the job's user. Use another"
                    + " variable, or set it in the command.");
            return;
        }
        store(name, value);
        switch (name) {
            case "CRON_TZ" -> zone = zoneOf(value);
            case "SHELL" ->
                require(Host.isProgram(value), "SHELL is not a program on this host. Specify an absolute path.");
            case "HOME" ->
                require(Host.isDirectory(value), "HOME is not a directory on this host. Specify an absolute path.");
            default -> unsupported(name, value).ifPresent(warnings);
        }
    }

    private void store(String name, String value) throws LineException {
        var previous = values.get(name);
        int total = bytes + sizeOf(name, value) - (previous == null ? 0 : sizeOf(name, previous));
        require(
                total <= MAX_BYTES && (previous != null || values.size() < MAX_COUNT),
                "the variables exceed the limit of 1,000 names or 128 KiB. Move them to a file that the jobs read.");
        values.put(name, value);
        bytes = total;
        snapshot = Optional.empty();
    }

    private static int sizeOf(String name, String value) {
        return (name + "=" + value + "\0").getBytes(StandardCharsets.UTF_8).length;
    }

    private Optional<ZoneId> zoneOf(String value) throws LineException {
        if (value.isEmpty()) {
            return Optional.empty();
        }
        var named = timeZone.ofValue(value);
        require(named.isPresent(), "CRON_TZ is not a known time zone. Specify a name such as Europe/Berlin.");
        return named;
    }

    /** An empty value turns the feature off, so there is nothing to warn about. */
    private static Optional<String> unsupported(String name, String value) {
        if (value.isEmpty()) {
            return Optional.empty();
        }
        return switch (name) {
            case "MAILTO", "MAILFROM" ->
                Optional.of(name + " has no effect, because Incumbent sends no mail. Use the job alerts to learn of"
                        + " failures, and 'incumbent logs' to read the output.");
            case "RANDOM_DELAY" ->
                Optional.of("RANDOM_DELAY has no effect. To spread jobs over time, use a range such as 0~30 as the"
                        + " minute.");
            default -> Optional.empty();
        };
    }

    private static void require(boolean condition, String message) throws LineException {
        if (!condition) {
            throw new LineException(message);
        }
    }

    /** Returns the zone of {@code CRON_TZ}, or empty if the host's zone applies. */
    Optional<ZoneId> zone() {
        return zone;
    }

    Snapshot snapshot() {
        if (snapshot.isEmpty()) {
            var parts = values.entrySet().stream().flatMap(entry -> Stream.of(entry.getKey(), entry.getValue()));
            snapshot = Optional.of(
                    new Snapshot(Map.copyOf(values), Digest.of(parts.toList()).hex()));
        }
        return snapshot.orElseThrow();
    }
}
