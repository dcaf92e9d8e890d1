package io.incumbent.election;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Callable;

/** The part of the health check that {@code incumbent run} supplies. Other commands have none. */
public interface ProgramProbe {

    /** Returns the blocking check of {@code --health-cmd}, if that is set. The check returns the problem, if any. */
    Optional<Callable<Optional<String>>> command(Duration timeout);
}
