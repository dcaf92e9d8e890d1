package io.incumbent.stores;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Restores a database dump from a previous Incumbent version. The dump contains a leader and signals in every state.
 */
public final class ReleasedDatabase {

    /** The current term in the dump. All of the data belongs to the group {@code orders}. */
    public static final long TERM = 3;

    private static final Path DUMP_DIRECTORY = Path.of("src/test/resources/released");

    /** Shifts all timestamps to the present, so that the leader's term is still valid and retries are not yet due. */
    private static final String SHIFT_TO_PRESENT = """
            DO $$
            DECLARE
                passed interval := clock_timestamp() - (SELECT renewed_at FROM leadership);
                change text;
            BEGIN
                FOR change IN
                    SELECT format('UPDATE %I SET ', table_name)
                           || string_agg(format('%1$I = %1$I + %2$L::interval', column_name, passed), ', ')
                      FROM information_schema.columns JOIN information_schema.tables USING (table_schema, table_name)
                     WHERE table_schema = 'public' AND table_type = 'BASE TABLE'
                       AND data_type = 'timestamp with time zone'
                     GROUP BY table_name
                LOOP
                    EXECUTE change;
                END LOOP;
            END $$
            """;

    private ReleasedDatabase() {}

    /** Restores the dump of the given version as if its instances had been killed, and their term had expired. */
    public static String restore(PostgresServer server, String version) {
        var url = restoreRunning(server, version);
        PostgresServer.execute(url, """
                UPDATE instance_metadata SET last_heartbeat_at = now() - interval '1 hour';
                UPDATE leadership SET expires_at = renewed_at
                """);
        return url;
    }

    /** Restores the dump of the given version into a new database, and returns its URL. */
    public static String restoreRunning(PostgresServer server, String version) {
        var url = server.newDatabase();
        try {
            PostgresServer.execute(url, Files.readString(DUMP_DIRECTORY.resolve("database-" + version + ".sql")));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        PostgresServer.execute(url, SHIFT_TO_PRESENT);
        return url;
    }
}
