package io.incumbent.app;

import io.incumbent.cli.Commands;
import io.incumbent.platform.config.RunMode;
import io.quarkus.runtime.QuarkusApplication;
import jakarta.inject.Singleton;

/** Executes a command after looking up in PostgreSQL whether the local instance belongs to this installation. */
@Singleton
public class VerifyInstanceCommand implements QuarkusApplication {

    private final StatusCommand database;

    VerifyInstanceCommand(StatusCommand database) {
        this.database = database;
    }

    @Override
    public int run(String... arguments) {
        return Commands.verifyAndRun(RunMode.parameters(arguments), database, System.out, System.err);
    }
}
