package io.incumbent.demo;

import io.incumbent.stores.PostgresServer;
import io.incumbent.stores.ProcessGroup;
import io.incumbent.stores.RedisServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.stream.IntStream;

/**
 * Runs empty PostgreSQL and Redis servers on their default ports, set up as described in
 * {@code docs/operations/installation.md}, for users who have no servers available.
 */
final class Stores {

    private static final int POSTGRES_PORT = 5432;
    private static final int REDIS_PORT = 6379;
    private static final String DATABASE = "incumbent";

    private Stores() {}

    public static void main(String[] args) throws IOException, InterruptedException, SQLException {
        var portInUse = IntStream.of(POSTGRES_PORT, REDIS_PORT)
                .filter(DemoPorts::isInUse)
                .findFirst();
        if (portInUse.isPresent()) {
            System.err.printf(
                    "Port %d is already in use. Use the server that is running there, or stop it.%n",
                    portInUse.getAsInt());
            System.exit(DemoException.FAILED);
        }
        try (var processes = ProcessGroup.named("incumbent-stores").open()) {
            RedisServer.start(processes, REDIS_PORT);
            var postgres = startPostgres(processes, POSTGRES_PORT);
            System.out.printf("""
                    PostgreSQL and Redis are running on localhost on their default ports. Press Ctrl-C to stop them.
                    Before you start an instance, run this in its terminal:

                      export INCUMBENT_DATABASE_URL=postgresql://incumbent:secret@localhost/incumbent
                      export INCUMBENT_REDIS_HOSTS=redis://localhost

                    The PostgreSQL superuser is "%s", and its password is "%s".
                    """, postgres.user(), postgres.password());
            Thread.currentThread().join();
        }
    }

    /** Starts a server with the database and the role "incumbent", whose password is "secret". */
    static PostgresServer startPostgres(ProcessGroup processes, int port) throws IOException, SQLException {
        var postgres = PostgresServer.start(processes, port, DATABASE);
        try (var administrator =
                        DriverManager.getConnection(postgres.url(DATABASE), postgres.user(), postgres.password());
                var statement = administrator.createStatement()) {
            statement.execute(Files.readString(Path.of("deploy/postgresql/setup-self.sql"))
                    .replace("\\set ON_ERROR_STOP on", ""));
            statement.execute("ALTER ROLE incumbent PASSWORD 'secret'");
        }
        return postgres;
    }
}
