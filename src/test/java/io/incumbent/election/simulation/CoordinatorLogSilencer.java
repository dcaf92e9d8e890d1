package io.incumbent.election.simulation;

import java.util.logging.Level;
import java.util.logging.Logger;
import org.jspecify.annotations.Nullable;

/** Disables the coordinator's log while open, because thousands of fault-injection runs would flood the output. */
final class CoordinatorLogSilencer implements AutoCloseable {

    private final Logger logger = Logger.getLogger("io.incumbent");
    private final @Nullable Level previousLevel = logger.getLevel();

    private CoordinatorLogSilencer() {
        logger.setLevel(Level.OFF);
    }

    static CoordinatorLogSilencer silence() {
        return new CoordinatorLogSilencer();
    }

    @Override
    public void close() {
        logger.setLevel(previousLevel);
    }
}
