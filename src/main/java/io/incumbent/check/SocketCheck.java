package io.incumbent.check;

import io.incumbent.election.session.SocketFile;
import io.incumbent.platform.logging.Causes;
import io.quarkus.runtime.configuration.ConfigurationException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.function.Consumer;

/** Checks whether an instance could listen on {@code incumbent.application.socket}. */
record SocketCheck(Path path) implements Check {

    @Override
    public String name() {
        return "socket";
    }

    @Override
    public void run(Consumer<Result> results) throws IOException {
        try {
            SocketFile.validate(path);
            results.accept(Result.ok(name(), "The path is usable. Whether another instance uses it is not checked."));
        } catch (ConfigurationException e) {
            results.accept(Result.ofText(name(), Result.Status.FAILED, Causes.message(e), "Choose another path."));
        }
    }
}
