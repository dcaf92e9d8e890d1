package io.incumbent.process.cron;

import static java.util.stream.Collectors.toMap;

import io.incumbent.platform.os.Kernel;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * A private mount namespace with its own users, PAM variables and crontabs, in which jobs record how they were started.
 * The files of the real host are neither read by cron nor changed.
 */
record RecordingHost(Path directory) {

    /** What a job's shell received. */
    record Start(List<String> arguments, String input, Map<String, String> environment, String directory, String ids) {}

    /** Works as a shell, and when a shell sources it. Only the first run of each {@code CASE} is recorded. */
    private static final String RECORDER = """
            #!/bin/sh
            PATH=/usr/bin:/bin
            out='%s'/$CASE
            mkdir "$out" 2>/dev/null || exit 0
            cat /proc/$$/cmdline > "$out/arguments"
            cat /proc/$$/environ > "$out/environment"
            cat > "$out/input"
            pwd -P > "$out/directory"
            grep -E '^(Uid|Gid|Groups):' /proc/$$/status > "$out/ids"
            : > "$out/done"
            """;

    private static final String ENTER = """
            set -e
            for name in passwd group environment default crontab cron.d; do mount --bind "$0/$name" "/etc/$name"; done
            mount --bind "$0/spool" /var/spool/cron
            mount --bind "$0/$1" "$0/records"
            test "$1" != cron || mount -t tmpfs tmpfs /run
            shift
            exec "$@"
            """;

    static RecordingHost create(Path directory) throws IOException {
        var host = new RecordingHost(directory.toRealPath());
        for (var name : List.of("", "default", "cron.d", "spool", "spool/crontabs", "records", "home")) {
            host.createDirectory(name, "rwxr-xr-x");
        }
        host.createDirectory("cron", "rwxrwxrwx");
        host.createDirectory("incumbent", "rwxrwxrwx");
        host.write("record", RECORDER.formatted(host.path("records")), "rwxr-xr-x");
        host.write("passwd", """
                root:*:0:0::/root:/bin/bash
                alice:*:4001:4001::%s:/usr/sbin/nologin
                homeless:*:4002:4002::/nonexistent:/bin/sh
                """.formatted(host.path("home")));
        host.write("group", "root:*:0:\nalice:*:4001:\nhomeless:*:4002:\nstaff:*:4003:alice\nbackup:*:4004:alice\n");
        host.write("crontab", "");
        return host;
    }

    Path path(String name) {
        return directory.resolve(name);
    }

    void write(String name, String text) throws IOException {
        write(name, text, "rw-r--r--");
    }

    void write(String name, String text, String permissions) throws IOException {
        Files.setPosixFilePermissions(
                Files.writeString(path(name), text), PosixFilePermissions.fromString(permissions));
    }

    private void createDirectory(String name, String permissions) throws IOException {
        Files.setPosixFilePermissions(
                Files.createDirectories(path(name)), PosixFilePermissions.fromString(permissions));
    }

    /** @param scheduler {@code cron} or {@code incumbent}, whose records are kept apart */
    List<String> commandPrefix(String scheduler) {
        return List.of("unshare", "--mount", "sh", "-c", ENTER, directory.toString(), scheduler);
    }

    boolean hasStarted(String scheduler, String name) {
        return Files.exists(path(scheduler).resolve(name, "done"));
    }

    Start startOf(String scheduler, String name) throws IOException {
        var files = path(scheduler).resolve(name);
        return new Start(
                Kernel.splitNulTerminated(Files.readString(files.resolve("arguments"))),
                Files.readString(files.resolve("input")),
                new TreeMap<>(Kernel.splitNulTerminated(Files.readString(files.resolve("environment"))).stream()
                        .map(variable -> variable.split("=", 2))
                        .collect(toMap(parts -> parts[0], parts -> parts[1]))),
                Files.readString(files.resolve("directory")).strip(),
                Files.readString(files.resolve("ids")));
    }
}
