package io.incumbent.app.command;

import io.incumbent.app.startup.ExitMessage;
import io.incumbent.platform.database.schema.DatabaseSetup;
import io.quarkus.arc.Unremovable;
import jakarta.inject.Singleton;

/** Implements {@code incumbent migrate}, which exits once the schema is up to date or the migration has failed. */
@Singleton
@Unremovable
public class MigrateCommand {

    private final DatabaseSetup database;

    MigrateCommand(DatabaseSetup database) {
        this.database = database;
    }

    public int run() {
        database.start(() -> {}); // No failure callback is needed, because the result is awaited below.
        if (database.awaitReady()) {
            return 0;
        }
        System.err.println(ExitMessage.format(
                System.getenv(),
                "incumbent migrate failed: " + database.status().message()));
        return 1;
    }
}
