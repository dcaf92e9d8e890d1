package io.incumbent.election;

import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;

/** The health checks that {@code incumbent run} supplies. Other commands have none. */
public interface ProgramProbe {

    enum Kind {
        /** Replaces the liveness check until it has passed. */
        STARTUP,
        /** Decides whether the work is healthy. */
        LIVENESS,
        /** Holds back requests and deliveries until it has passed, but never fails the work. */
        READINESS
    }

    /** Returns the blocking checks that the command line specifies. A check returns the problem, if any. */
    Map<Kind, Callable<Optional<String>>> checks(Duration defaultTimeout);

    /** Returns the time after each start during which a liveness check cannot fail, and another check cannot pass. */
    Map<Kind, Duration> initialDelays();
}
