package io.incumbent.run;

import io.incumbent.election.LeadershipState;
import io.incumbent.platform.logging.Log;
import io.incumbent.run.lifecycle.ProgramEvent.Exited;
import io.incumbent.run.lifecycle.ProgramEvent.Trust;
import io.incumbent.run.options.ProgramOptions;
import io.incumbent.run.process.CommandLineException;
import io.incumbent.run.process.DiscardedInput;
import io.incumbent.run.supervisor.ProgramProcess;
import java.io.IOException;
import java.util.Map;
import java.util.Optional;

/**
 * Starts the runs of the program, each under its own supervisor, and collects their exits. It makes no decisions. Only
 * the thread of the {@link ProgramLoop} may call it, except for {@link #signal}.
 */
final class ProgramRunner {

    private static final Log LOG = Log.of(ProgramLoop.class);

    private final ProgramOptions options;
    private final HealthCommandRunner healthCommand;
    private final DiscardedInput discardedInput;
    private final Runnable wakeLoop;

    /** The supervisor of the current run, once it has been told to start the program. */
    private volatile Optional<ProgramProcess> current = Optional.empty();

    /** The supervisor for the next run. */
    private Optional<ProgramProcess> prepared = Optional.empty();

    ProgramRunner(ProgramOptions options, HealthCommandRunner healthCommand, Notices notices, Runnable wakeLoop) {
        this.options = options;
        this.healthCommand = healthCommand;
        this.discardedInput = new DiscardedInput(options.once(), notices::print);
        this.wakeLoop = wakeLoop;
    }

    /** Starts the supervisor for the next run, unless it is already waiting. */
    ProgramProcess prepare() throws IOException {
        if (prepared.isEmpty() || !prepared.get().isAlive()) {
            prepared = Optional.of(ProgramProcess.prepare(options));
        }
        return prepared.get();
    }

    /** Starts the program. If that fails for any reason, {@link #current} stays empty. */
    void start(Trust trust, LeadershipState leadership) {
        try {
            var variables = Map.of(
                    "INCUMBENT_TERM", trust.term().toString(),
                    "INCUMBENT_GROUP", leadership.group(),
                    "INCUMBENT_INSTANCE", leadership.instance());
            var launch = options.launch(variables);
            var program = prepare();
            healthCommand.setTarget(program, variables);
            var _ = program.onExit().thenRun(wakeLoop);
            if (!options.inheritsInput()) {
                discardedInput.watch();
            }
            program.start(launch, trust.until());
            current = Optional.of(program);
            prepared = Optional.empty();
        } catch (IOException | CommandLineException e) {
            LOG.error("cannot start the program: " + e.getMessage());
            wakeLoop.run();
        }
    }

    Optional<ProgramProcess> current() {
        return current;
    }

    /** Sends an OS signal to the program, and returns false if none is running. */
    boolean signal(int number) {
        var target = current;
        target.ifPresent(program -> program.signal(number));
        return target.isPresent();
    }

    /** Kills the supervisor after a failed start, because it may have received the start command despite the error. */
    void cleanUpFailedStart() throws InterruptedException {
        if (prepared.isPresent()) {
            var _ = prepared.get().killAndWait();
            prepared = Optional.empty();
        }
    }

    /** Ends the current run, whose supervisor has exited. Blocks until all of its processes are gone. */
    Exited collectExit() throws InterruptedException {
        var program = current.orElseThrow();
        int exitCode = program.killAndWait();
        var exited = new Exited(
                exitCode, program.wasKilledAtDeadline(), program.hasJobFinished(), program.wereLeftoversKilled());
        discardedInput.flush();
        current = Optional.empty();
        return exited;
    }
}
