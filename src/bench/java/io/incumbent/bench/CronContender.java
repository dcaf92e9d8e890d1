package io.incumbent.bench;

import io.incumbent.process.InstanceCluster;
import io.incumbent.process.InstanceProcess;
import io.incumbent.stores.ProcessGroup;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** A scheduler that {@link CronBench} measures. The jobs of each one are due at another second of every minute. */
enum CronContender {
    /** It supports no other second. */
    CRON("Debian's cron", 0),
    SUPERCRONIC("supercronic", 20),
    INCUMBENT("Incumbent", 40);

    /** Hides the host's crontabs and PID file from the daemon. The mounts exist only in its namespace. */
    private static final String ISOLATED_CRON = """
            set -e
            mount --bind "$1" /etc/cron.d
            test ! -e /etc/crontab || mount --bind "$2" /etc/crontab
            mount -t tmpfs tmpfs /var/spool/cron
            mkdir -m 1730 /var/spool/cron/crontabs
            mount -t tmpfs tmpfs /run
            exec "$0" -f
            """;

    final String label;
    private final int second;

    CronContender(String label, int second) {
        this.label = label;
        this.second = second;
    }

    /** {@code scripts/bench} sets the property of each peer that can run on this host. */
    boolean isAvailable() {
        return this == INCUMBENT || !executable().isEmpty();
    }

    private String executable() {
        return System.getProperty(this == CRON ? "cron" : "supercronic", "");
    }

    /** Returns the first scheduled time after the given one. */
    Instant dueAfter(Instant time) {
        var due = time.truncatedTo(ChronoUnit.MINUTES).plusSeconds(second);
        return due.isAfter(time) ? due : due.plus(1, ChronoUnit.MINUTES);
    }

    /**
     * Starts the scheduler with the given number of jobs, and returns its process ID once it can run them.
     *
     * @param settings the environment of Incumbent
     */
    long start(ProcessGroup processes, int jobs, String command, Path log, Map<String, String> settings)
            throws IOException {
        var directory = Files.createDirectory(processes.directory().resolve(name()));
        var crontab = write(directory.resolve("jobs"), crontab(jobs, command));
        return switch (this) {
            case CRON -> {
                var empty = write(processes.directory().resolve("empty-crontab"), "");
                var daemon = List.of(
                        "unshare",
                        "--mount",
                        "--propagation=private",
                        "sh",
                        "-c",
                        ISOLATED_CRON,
                        executable(),
                        directory.toString(),
                        empty.toString());
                yield processes.start(daemon, Map.of(), log).pid();
            }
            case SUPERCRONIC ->
                processes
                        .start(List.of(executable(), crontab.toString()), Map.of(), log)
                        .pid();
            case INCUMBENT -> {
                var arguments = List.of("cron", crontab.toString());
                var launch =
                        new InstanceProcess.Launch(InstanceCluster.PROGRAM, 0, 0, settings, log, arguments, List.of());
                var instance = InstanceProcess.start(processes, launch);
                instance.awaitLog("leadership gained");
                yield instance.pid();
            }
        };
    }

    private String crontab(int jobs, String command) {
        var header = this == INCUMBENT ? "CRON_TZ=UTC+0:00:" + second + "\n" : "";
        var schedule = switch (this) {
            case CRON -> "* * * * * root";
            case SUPERCRONIC -> second + " * * * * * *";
            case INCUMBENT -> "* * * * *";
        };
        return IntStream.range(0, jobs)
                .mapToObj(job -> schedule + " " + command + " # " + job + "\n")
                .collect(Collectors.joining("", header, ""));
    }

    /** Cron ignores a file that others may write. */
    private static Path write(Path file, String content) throws IOException {
        return Files.setPosixFilePermissions(
                Files.writeString(file, content), PosixFilePermissions.fromString("rw-r--r--"));
    }
}
