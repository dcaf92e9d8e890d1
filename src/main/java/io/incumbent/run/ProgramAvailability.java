package io.incumbent.run;

import io.incumbent.election.ProgramFailover;
import io.incumbent.platform.logging.Log;
import io.incumbent.platform.time.Deadline;
import io.incumbent.run.options.ProgramOptions;
import io.incumbent.run.process.CommandLineException;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;

/**
 * Repeats the startup check of the program while it is not running, so that an instance that could not start it does
 * not take over. Only the thread of the {@link ProgramLoop} may call this class.
 */
final class ProgramAvailability {

    private static final Log LOG = Log.of(ProgramLoop.class);

    private static final Duration INTERVAL = Duration.ofSeconds(2);

    private final ProgramOptions options;
    private final ProgramFailover failover;
    private Optional<Deadline> nextCheck = Optional.empty();
    private Optional<String> problem = Optional.empty();

    ProgramAvailability(ProgramOptions options, ProgramFailover failover) {
        this.options = options;
        this.failover = failover;
    }

    /** @param running whether the program is running. Its files are then checked only until a problem has cleared. */
    void checkIfDue(boolean running, long now) {
        if ((running && problem.isEmpty()) || Deadline.isPending(nextCheck, now)) {
            return;
        }
        nextCheck = Optional.of(Deadline.after(INTERVAL, now));
        var current = findProblem();
        if (!current.equals(problem)) {
            problem = current;
            failover.reportMissingProgram(current);
            // The recovery is a warning too, because "incumbent run" logs only warnings and errors by default.
            LOG.warn(current.map("this instance cannot take over until its program can be started: %s"::formatted)
                    .orElse("the program can be started again"));
        }
    }

    private Optional<String> findProblem() {
        try {
            var _ = options.launch(Map.of());
            return Optional.empty();
        } catch (CommandLineException e) {
            return Optional.of(String.valueOf(e.getMessage()));
        }
    }
}
