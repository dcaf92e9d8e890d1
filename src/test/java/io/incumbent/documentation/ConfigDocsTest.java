package io.incumbent.documentation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.incumbent.api.connection.HttpConfig;
import io.incumbent.election.fence.FenceConfig;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class ConfigDocsTest {

    private static final String PAGE = """
            Introduction.

            | `incumbent.http.c` |  | Outdated. |
            | `incumbent.http.removed` |  | Outdated. |
            | `incumbent.http.b` |  | Outdated. |
            """;

    @Test
    void generatedFilesAreUpToDate() throws IOException {
        var settings = Settings.declared();
        var page = Document.read(ConfigDocs.REFERENCE);

        assertThat(ConfigDocs.KEY_LIST).as("run `make generate`").hasContent(ConfigDocs.generateKeyList(settings));
        var generated = new Document(page.path(), ConfigDocs.generateReference(page.text(), settings));
        assertThat(page.text()).as("run `make generate`").isEqualTo(generated.text());
    }

    @Test
    void regeneratesTableRowsInPlace() {
        var settings = List.of(
                setting("incumbent.http.a", HttpConfig.class, "First."),
                setting("incumbent.http.b", HttpConfig.class, "Second."),
                setting("incumbent.http.c", HttpConfig.class, "Third."),
                setting("incumbent.http.d", HttpConfig.class, "This | that."),
                setting("incumbent.fence.a", FenceConfig.class, "Alone."));

        assertThat(ConfigDocs.generateReference(PAGE, settings)).isEqualTo("""
                Introduction.

                | `incumbent.http.c` |  | Third. |
                | `incumbent.http.d` |  | This \\| that. |
                | `incumbent.http.a` |  | First. |
                | `incumbent.http.b` |  | Second. |

                ## Fence

                | Key | Default | Description |
                |---|---|---|
                | `incumbent.fence.a` |  | Alone. |
                """);
    }

    @Test
    void rejectsSettingWithoutJavadoc() {
        var settings = List.of(setting("incumbent.http.a", HttpConfig.class, ""));

        assertThatThrownBy(() -> ConfigDocs.generateReference(PAGE, settings))
                .hasMessage("incumbent.http.a has no description. Add Javadoc to its method in HttpConfig");
    }

    private static Setting setting(String key, Class<?> mapping, String description) {
        return new Setting(key, mapping, String.class, Optional.empty(), description);
    }
}
