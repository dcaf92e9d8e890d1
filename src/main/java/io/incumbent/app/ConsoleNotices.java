package io.incumbent.app;

import io.incumbent.run.Notices;
import jakarta.inject.Singleton;

/** Prints notices in the same format as the warnings at startup. */
@Singleton
class ConsoleNotices implements Notices {

    @Override
    public void print(String message) {
        System.err.println(ExitMessage.formatWarning(System.getenv(), message));
    }
}
