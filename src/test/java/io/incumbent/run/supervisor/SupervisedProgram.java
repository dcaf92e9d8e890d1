package io.incumbent.run.supervisor;

import static org.assertj.core.api.Assertions.assertThat;

import io.incumbent.platform.os.Kernel;
import io.incumbent.platform.probe.Probe;
import io.incumbent.run.lifecycle.ProgramPolicy.ExitZero;
import io.incumbent.run.lifecycle.ProgramPolicy.RestartMode;
import io.incumbent.run.options.JobOptions;
import io.incumbent.run.options.ProgramOptions;
import io.incumbent.run.options.ProgramOptions.DaemonOptions;
import io.incumbent.run.process.DiscardedInput;
import io.incumbent.run.process.InheritedFiles;
import io.incumbent.run.process.Launch;
import io.incumbent.run.protocol.KillMode;
import io.incumbent.run.protocol.Supervision;
import io.incumbent.stores.RunningExecutables;
import io.quarkus.bootstrap.graal.ImageInfo;
import io.quarkus.runtime.ImageMode;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Scanner;
import java.util.Set;
import java.util.StringJoiner;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;

/** Runs a shell script under the supervisor, with a small Java process standing in for Incumbent. */
final class SupervisedProgram implements AutoCloseable {

    static final Duration TIMEOUT = Duration.ofMinutes(1);
    static final Duration LONG_TIMEOUT = Duration.ofMinutes(10);

    /**
     * A special value for the {@code trust} parameter. The program starts with an expired deadline, and the stand-in
     * process sends SIGTERM and then a renewal before the supervisor is running.
     */
    static final Duration SIGNALED_THEN_RENEWED = Duration.ofSeconds(-2);

    /** The exit status of the stand-in process if the program was stopped because leadership expired. */
    static final int EXPIRED = 99;

    /** The exit status of the stand-in process if it could not kill the program. */
    static final int GAVE_UP = 98;

    private final Path directory;
    private final Process incumbent;

    private SupervisedProgram(Path directory, Process incumbent) {
        this.directory = directory;
        this.incumbent = incumbent;
    }

    /** Creates {@code $FOLDER/setpriv}, with which any user can switch to the given one, as with sudo. */
    static void installSetpriv(Path directory, int user) throws IOException {
        var setpriv = Files.copy(Path.of("/usr/bin/setpriv"), directory.resolve("setpriv"));
        Files.setAttribute(setpriv, "unix:uid", user);
        Files.setAttribute(setpriv, "unix:mode", 04755);
    }

    /**
     * Starts the script.
     *
     * @param script a shell script, which can use {@code $FOLDER} for its directory and {@code $SH} for its shell
     */
    static SupervisedProgram start(Path directory, Duration trust, Duration stopTimeout, String script)
            throws IOException {
        return start(directory, List.of(), trust, stopTimeout, script);
    }

    /**
     * Starts the script, launching the stand-in process through a wrapper command.
     *
     * @param wrapper a command prefix that executes the rest of the command line
     * @param trust how long the script may run. With a negative value, the deadline starts out expired and is extended
     *     before the supervisor has started.
     */
    static SupervisedProgram start(
            Path directory, List<String> wrapper, Duration trust, Duration stopTimeout, String script)
            throws IOException {
        // Some tests run as another user.
        Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwxrwxrwx"));
        var shell = RunningExecutables.copyShell(directory);
        var command = new ArrayList<>(wrapper);
        command.addAll(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "-XX:-MaxFDLimit",
                "--enable-native-access=ALL-UNNAMED",
                "-cp",
                copyClasses(directory),
                Incumbent.class.getName(),
                Long.toString(trust.toMillis()),
                Long.toString(stopTimeout.toMillis()),
                shell.toString(),
                "-c",
                script));
        var builder = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(directory.resolve("output").toFile());
        builder.environment().putAll(Map.of("FOLDER", directory.toString(), "SH", shell.toString()));
        return new SupervisedProgram(directory.toRealPath(), builder.start());
    }

    /** Copies the required classes to a directory that every user can read, and returns the class path. */
    private static String copyClasses(Path directory) throws IOException {
        var classPath = new StringJoiner(File.pathSeparator);
        for (var type : List.of(
                Supervisor.class,
                Supervision.class,
                DiscardedInput.class,
                ProgramOptions.class,
                ExitZero.class,
                Probe.class,
                Kernel.class,
                SupervisedProgram.class,
                ImageMode.class,
                ImageInfo.class)) {
            var from = Path.of(
                    type.getProtectionDomain().getCodeSource().getLocation().getPath());
            var to = directory.resolve(from.getFileName());
            var packagePath = type.getPackageName().replace('.', '/');
            if (Files.isDirectory(from)) {
                Files.createDirectories(to.resolve(packagePath));
                try (var files = Files.list(from.resolve(packagePath))) {
                    for (var file : files.filter(Files::isRegularFile).toList()) {
                        Files.copy(file, to.resolve(packagePath).resolve(file.getFileName()));
                    }
                }
            } else {
                Files.copy(from, to);
            }
            classPath.add(to.toString());
        }
        return classPath.toString();
    }

    /**
     * The process that stands in for Incumbent. It reads integer commands from standard input. A positive number sends
     * that OS signal, zero kills the program, and {@code -n} moves the deadline to {@code n} seconds from now. The
     * environment variable {@code ONCE} stands for {@code --once}, and {@code MIXED} for {@code --kill-mode=mixed}.
     * If {@code INPUT} is {@code inherit} or {@code discard}, standard input holds data instead of commands.
     */
    static final class Incumbent {

        private Incumbent() {}

        public static void main(String... arguments) throws Exception {
            var _ = InheritedFiles.all();
            var options = options(Duration.ofMillis(Long.parseLong(arguments[1])));
            var discardedInput = new DiscardedInput(options.once(), System.err::println);
            if ("discard".equals(System.getenv("INPUT"))) {
                discardedInput.watch();
            }
            var program = ProgramProcess.prepare(options);
            var commandLine = Kernel.readProcSelf("cmdline", StandardCharsets.ISO_8859_1);
            var command = commandLine.subList(commandLine.size() - arguments.length + 2, commandLine.size());
            program.start(
                    Launch.of(command, Map.of(), false),
                    deadlineAfter(Duration.ofMillis(Long.parseLong(arguments[0]))));
            if (Long.parseLong(arguments[0]) == SIGNALED_THEN_RENEWED.toMillis()) {
                program.signal(Kernel.SIGTERM);
            }
            if (Long.parseLong(arguments[0]) < 0) {
                program.extendDeadline(deadlineAfter(LONG_TIMEOUT));
            }
            Thread.ofPlatform().daemon().start(() -> {
                if (System.getenv("INPUT") != null) {
                    return;
                }
                for (var commands = new Scanner(System.in, StandardCharsets.US_ASCII); commands.hasNextInt(); ) {
                    int number = commands.nextInt();
                    if (number == 0) {
                        program.kill();
                    } else if (number > 0) {
                        program.signal(number);
                    } else {
                        program.extendDeadline(deadlineAfter(Duration.ofSeconds(-number)));
                    }
                }
            });
            program.onExit().toCompletableFuture().join();
            program.extendDeadline(deadlineAfter(LONG_TIMEOUT)); // Simulates a renewal that arrives too late.
            int status = program.killAndWait(reason -> {
                System.err.println("exiting because " + reason);
                System.exit(GAVE_UP);
            });
            discardedInput.flush();
            System.exit(program.wasKilledAtDeadline() && !program.hasJobFinished() ? EXPIRED : status);
        }

        private static ProgramOptions options(Duration stopTimeout) {
            boolean stdin = "inherit".equals(System.getenv("INPUT"));
            var job = Optional.ofNullable(System.getenv("ONCE"))
                    .map(_ -> new JobOptions(
                            Optional.empty(),
                            Optional.empty(),
                            Optional.empty(),
                            Optional.empty(),
                            stdin,
                            false,
                            Optional.empty()));
            var killMode = System.getenv("MIXED") == null ? KillMode.CONTROL_GROUP : KillMode.MIXED;
            return new ProgramOptions(
                    List.of("true"),
                    Optional.of(stopTimeout),
                    killMode,
                    RestartMode.NEVER,
                    false,
                    job,
                    false,
                    DaemonOptions.DEFAULT);
        }

        private static long deadlineAfter(Duration time) {
            return Kernel.now() + time.toNanos();
        }
    }

    /** Sends a command to the stand-in process. See {@link Incumbent} for the values. */
    void sendCommand(int number) throws IOException {
        incumbent.outputWriter().write(number + "\n");
        incumbent.outputWriter().flush();
    }

    /** Keeps the deadline the given number of seconds ahead, so that a slow startup does not use it up. */
    void renewUntilOutput(String text, int seconds) {
        Awaitility.await().atMost(TIMEOUT).untilAsserted(() -> {
            sendCommand(-seconds);
            assertThat(output()).contains(text);
        });
    }

    int awaitExitStatus() throws InterruptedException {
        assertThat(incumbent.waitFor(TIMEOUT.toSeconds(), TimeUnit.SECONDS))
                .as(this::output)
                .isTrue();
        return incumbent.exitValue();
    }

    ProcessHandle incumbent() {
        return incumbent.toHandle();
    }

    ProcessHandle supervisor() {
        return incumbent.children().findFirst().orElseThrow();
    }

    String output() {
        try {
            return Files.readString(directory.resolve("output"));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    SupervisedProgram awaitOutput(String text) {
        Awaitility.await(text)
                .atMost(TIMEOUT)
                .failFast(() -> assertThat(incumbent.isAlive() || output().contains(text))
                        .as(this::output)
                        .isTrue())
                .until(() -> output().contains(text));
        return this;
    }

    void awaitNoProcesses() {
        Awaitility.await()
                .atMost(TIMEOUT)
                .untilAsserted(() -> assertThat(runningPids()).isEmpty());
    }

    /** Returns the process IDs of the script and of all shells that it has started. */
    Set<String> runningPids() {
        return RunningExecutables.in(directory).keySet();
    }

    @Override
    public void close() {
        incumbent.destroyForcibly();
        awaitNoProcesses();
    }
}
