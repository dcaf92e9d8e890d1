package io.incumbent.run;

import io.incumbent.platform.logging.DurationText;
import io.incumbent.platform.os.Processes;
import io.incumbent.platform.probe.CommandOutput;
import io.incumbent.platform.probe.Probe;
import io.incumbent.platform.probe.ProgramProbes;
import io.incumbent.platform.time.Ticker;
import io.incumbent.run.options.ProgramOptions;
import io.incumbent.run.process.CommandLineException;
import io.incumbent.run.process.ProgramEnvironment;
import io.incumbent.run.supervisor.ProcessTree;
import io.incumbent.run.supervisor.ProgramProcess;
import io.vertx.core.Vertx;
import jakarta.enterprise.inject.Produces;
import jakarta.inject.Singleton;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Runs the commands of {@code --health-cmd} and of exec probes with the program's environment and directory. */
@Singleton
final class HealthCommandRunner {

    private static final Probe.Result NOT_RUNNING = new Probe.Failed("the program is not running");

    private final Ticker ticker;
    private volatile @Nullable Target target;

    private record Target(ProgramProcess program, Map<String, String> variables) {}

    HealthCommandRunner(Ticker ticker) {
        this.ticker = ticker;
    }

    @Produces
    @Singleton
    Optional<ProgramProbes> probes(Optional<ProgramOptions> program, Vertx vertx) {
        if (program.isEmpty()) {
            return Optional.empty();
        }
        var options = program.get();
        return Optional.of(new ProgramProbes(
                options.daemon().healthCommand(),
                options.daemon().probes(),
                (command, input, timeout) -> run(new Command(command, input, options, timeout)),
                vertx));
    }

    private record Command(List<String> arguments, String input, ProgramOptions program, Duration timeout) {}

    /** Sets the program to check and its variables. Must be called before each start of the program. */
    void setTarget(ProgramProcess program, Map<String, String> variables) {
        target = new Target(program, variables);
    }

    private Probe.Result run(Command command) throws InterruptedException {
        var checked = target;
        if (checked == null || !checked.program().isAlive()) {
            return NOT_RUNNING;
        }
        try (var output = new CommandOutput()) {
            var result = execute(command, checked, output);
            // If the program has exited meanwhile, its cleanup may have killed and reaped the command. Java then
            // reports exit code 0, so the result counts only if the program is still alive.
            return checked.program().isAlive() ? result : NOT_RUNNING;
        } catch (IOException e) {
            return Probe.Failed.toRun(e);
        }
    }

    private Probe.Result execute(Command command, Target target, CommandOutput output)
            throws IOException, InterruptedException {
        var builder = new ProcessBuilder(command.arguments());
        ProgramEnvironment.ofThisProcess(command.program().passSettings()).applyTo(builder.environment());
        builder.environment().putAll(target.variables());
        // If the directory is missing, the command inherits Incumbent's, because the program may still be healthy.
        command.program().directory().asFile().ifPresent(directory -> {
            builder.directory(directory);
            builder.environment().put("PWD", directory.getPath());
        });
        var process = output.start(builder);
        var startedAt = process.info().startInstant().orElse(Instant.MAX); // If unknown, no leftover is killed.
        try {
            try (var input = process.outputWriter(StandardCharsets.UTF_8)) {
                input.write(command.input());
            }
            if (!output.readUntilExit(process, command.timeout(), ticker)) {
                return new Probe.Failed("no result within " + DurationText.of(command.timeout()), output.lastLine());
            }
            return process.exitValue() == 0
                    ? Probe.PASSED
                    : new Probe.Failed(describe(process.exitValue()), output.lastLine());
        } finally {
            removeLeftovers(target.program(), startedAt);
            process.destroyForcibly();
        }
    }

    private static String describe(int exitCode) {
        return switch (exitCode) {
            case CommandLineException.NOT_EXECUTABLE -> "exit code 126 (command not executable)";
            case CommandLineException.NOT_FOUND -> "exit code 127 (command not found)";
            default -> "exit code " + exitCode;
        };
    }

    /**
     * Kills the processes that the current check left behind, which have become children of this process, and reaps any
     * child that has exited. A daemon that has started its own Unix session, such as a shared SSH connection, is spared
     * until the program ends.
     */
    private static void removeLeftovers(ProgramProcess program, Instant checkStartedAt) {
        var self = ProcessHandle.current();
        var children = self.children()
                .filter(child -> child.pid() != program.supervisorPid())
                .toList();
        if (!program.isAlive()) {
            // The program has exited, so the children may include the supervisor of the next program, which must not be
            // killed. The cleanup that follows the program's exit removes the leftovers instead.
            return;
        }
        for (var child : children) {
            boolean belongsToCheck =
                    !child.info().startInstant().orElse(Instant.MIN).isBefore(checkStartedAt)
                            && Processes.sessionOf(child.pid()).equals(Processes.sessionOf(self.pid()));
            if (belongsToCheck) {
                var _ = ProcessTree.kill(Stream.concat(Stream.of(child), child.descendants()));
            }
            var _ = Processes.reap(child.pid());
        }
    }
}
