package io.incumbent.platform.database.schema;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.incumbent.stores.NeedsServers;
import io.incumbent.stores.PostgresServer;
import java.io.IOException;
import java.nio.file.Files;
import org.junit.jupiter.api.Test;

@NeedsServers
class SchemaScriptsTest {

    private final String url = PostgresServer.shared().migratedDatabase();

    @Test
    void generatedPartsAreUpToDate() throws IOException {
        SchemaScripts.generate(url, Files.readString(SchemaScripts.GRANTS))
                .forEach((file, content) ->
                        assertThat(file).as("run `make generate`").hasContent(content));
    }

    @Test
    void newTableNeedsOnlyItsMigrationAndItsPrivileges() throws IOException {
        PostgresServer.execute(url, "CREATE TABLE widgets (size int CONSTRAINT widgets_pk PRIMARY KEY)");
        var grants = Files.readString(SchemaScripts.GRANTS);
        assertThatIllegalArgumentException()
                .isThrownBy(() -> SchemaScripts.generate(url, grants))
                .withMessageContainingAll("widgets", "grants.sql");

        var files = SchemaScripts.generate(url, grants + "'SELECT, DELETE ON %I.widgets'");

        assertThat(files.get(SchemaScripts.SETUP)).contains("'widgets'");
        assertThat(files.get(SchemaScripts.SETUP_SELF)).contains("'widgets'");
        assertThat(files.get(SchemaScripts.MOVE_SCHEMA)).contains("ALTER TABLE public.widgets SET SCHEMA");
        assertThat(files.get(SchemaScripts.CHECKS))
                .containsIgnoringWhitespaces("('widgets', ARRAY['size'], ARRAY['SELECT', 'DELETE'])")
                .containsSubsequence("'widgets_pk'", "select_unrelated_access", "'widgets'");
    }
}
