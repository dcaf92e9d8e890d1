package io.incumbent.run;

import io.incumbent.election.ProgramProbe;
import io.incumbent.platform.config.RunMode;
import io.incumbent.platform.logging.DurationText;
import io.incumbent.platform.os.Processes;
import io.quarkus.runtime.annotations.CommandLineArguments;
import jakarta.enterprise.inject.Produces;
import jakarta.inject.Singleton;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;

/** Runs the command of {@code --health-cmd} in a shell, with the program's environment. */
@Singleton
final class HealthCommandRunner {

    private volatile Optional<Target> target = Optional.empty();

    private record Target(ProgramProcess program, Map<String, String> variables) {}

    @Produces
    @Singleton
    Optional<ProgramProbe> probe(RunMode runMode, @CommandLineArguments String[] arguments) {
        if (runMode != RunMode.RUN) {
            return Optional.empty();
        }
        var options = ProgramOptions.decode(RunMode.parameters(arguments));
        return Optional.of(timeout -> options.daemon()
                .healthCommand()
                .map(command -> new Probe(this, command, options.passSettings(), timeout)));
    }

    private record Probe(HealthCommandRunner runner, String command, boolean passSettings, Duration timeout)
            implements Callable<Optional<String>> {

        @Override
        public Optional<String> call() throws IOException, InterruptedException {
            return runner.run(this);
        }

        /** The command may contain a secret. */
        @Override
        public String toString() {
            return "--health-cmd";
        }
    }

    /** Must be called before each start of the program. */
    void setTarget(ProgramProcess program, Map<String, String> variables) {
        target = Optional.of(new Target(program, variables));
    }

    private Optional<String> run(Probe probe) throws IOException, InterruptedException {
        var checked = target;
        if (checked.isPresent() && checked.get().program().isAlive()) {
            var problem = execute(probe, checked.get());
            // The cleanup after the program kills and reaps the shell too, which Java then reports as exit code 0.
            if (checked.get().program().isAlive()) {
                return problem;
            }
        }
        return Optional.of("the program is not running");
    }

    private static Optional<String> execute(Probe probe, Target target) throws IOException, InterruptedException {
        var builder = new ProcessBuilder("/bin/sh")
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .redirectErrorStream(true);
        if (!probe.passSettings()) {
            builder.environment().keySet().removeIf(Launch::isSetting);
        }
        builder.environment().putAll(target.variables());
        var shell = builder.start();
        var startedAt = shell.info().startInstant().orElse(Instant.MAX);
        try {
            // As an argument, the command would be encoded in the host's locale, which may be unable to represent it.
            try (var input = shell.outputWriter(StandardCharsets.UTF_8)) {
                input.write("eval '" + probe.command().replace("'", "'\\''") + "' </dev/null\n");
            }
            return shell.waitFor(probe.timeout())
                    ? describe(shell.exitValue())
                    : Optional.of("no result within " + DurationText.of(probe.timeout()));
        } finally {
            removeLeftovers(target.program(), startedAt);
            shell.destroyForcibly();
        }
    }

    private static Optional<String> describe(int exitCode) {
        return switch (exitCode) {
            case 0 -> Optional.empty();
            case CommandLineException.NOT_EXECUTABLE -> Optional.of("exit code 126 (command not executable)");
            case CommandLineException.NOT_FOUND -> Optional.of("exit code 127 (command not found)");
            default -> Optional.of("exit code " + exitCode);
        };
    }

    /**
     * Kills what remains of a check, and reaps what earlier checks have left. This process adopts the processes that
     * outlive the shell. A daemon that has left the session, such as a shared SSH connection, ends with the program.
     */
    private static void removeLeftovers(ProgramProcess program, Instant checkStartedAt) {
        var self = ProcessHandle.current();
        var children = self.children()
                .filter(child -> child.pid() != program.supervisorPid())
                .toList();
        if (!program.isAlive()) {
            return; // The list may include the next supervisor, and the cleanup after the program kills the check.
        }
        for (var child : children) {
            boolean belongsToCheck =
                    !child.info().startInstant().orElse(Instant.MIN).isBefore(checkStartedAt)
                            && Processes.sessionOf(child.pid()).equals(Processes.sessionOf(self.pid()));
            if (belongsToCheck) {
                var descendants = child.descendants().toList();
                child.destroyForcibly();
                descendants.forEach(ProcessHandle::destroyForcibly);
            }
            var _ = Processes.reap(child.pid());
        }
    }
}
