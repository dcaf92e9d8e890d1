package io.incumbent.platform.config.file;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.incumbent.platform.config.SettingNames;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** In the tables, {@code ~} stands for a line break. */
class DotEnvFileTest {

    private static final String PASSWORD = "incumbent.database.password";
    private static final String URL = "incumbent.database.url";

    private final Map<String, String> environment = new HashMap<>(Map.of("HOST", "db", "EMPTY", ""));

    @TempDir
    Path directory;

    /** The expected values come from {@code docker compose config}. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            "a b"                                   | a b
            'a "b" $HOST \\n #'                     | a "b" $HOST \\n #
            'it\\'s'                                | it's
            "a\\"b\\\\c\\nd\\$HOST\\x\\0101" # note | a"b\\c~d$HOST\\xA
            "a~  b"                                 | a~  b
            a#b # note                              | a#b
            C:\\users\\new                          | C:\\users\\new
            a"b"                                    | a"b"
            $HOST-${HOST}$$HOST$1$                  | db-db$HOST$1$
            ${LOCAL}                                | local
            ${EMPTY:-a}${EMPTY-b}${UNSET-c}         | ac
            ${EMPTY:+a}${EMPTY+b}${UNSET+c}         | b
            ${UNSET:-${UNSET:-$HOST}}}              | db}
            ${HOST:?required}${EMPTY?required}      | db
            """)
    void readsValueLikeDockerCompose(String text, String value) throws IOException {
        var files = load("# syntax=compose~HOST=file~export LOCAL: local~INCUMBENT_DATABASE_PASSWORD = " + text);

        assertThat(files.check()).isEmpty();
        assertThat(files.setting(PASSWORD)).hasValue(value.replace('~', '\n'));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "INCUMBENT_DATABASE_URL=\"postgres://db\"",
                "\uFEFFINCUMBENT_DATABASE_URL='postgres://db'\r",
                "INCUMBENT_DATABASE_URL=postgres://db # production",
                "export INCUMBENT_DATABASE_URL=postgres://db"
            })
    void usesComposeSyntaxThroughoutFileThatEarlierVersionsRejected(String line) throws IOException {
        var files = load(line + "~INCUMBENT_DATABASE_PASSWORD=\"hunter2\"\r~");

        assertThat(files.check()).isEmpty();
        assertThat(files.setting(URL)).hasValue("postgres://db");
        assertThat(files.setting(PASSWORD)).hasValue("hunter2");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            incumbent.database.password | "hunter2"                   | "hunter2"
            incumbent.database.password | 'hunter2                    | 'hunter2
            incumbent.database.password | hunter2 #1                  | hunter2 #1
            incumbent.database.password | `hunter2 `                  | `hunter2 `
            incumbent.database.password | a$hunter2                   | a$hunter2
            incumbent.database.password | hunter2$HOST                | hunter2$HOST
            incumbent.database.password | hunter2\\\\x                | hunter2\\x
            incumbent.database.url      | postgres://u:hunter2$$@db   | postgres://u:hunter2$$@db
            incumbent.database.url      | postgres://u:a$hunter2@db   | postgres://u:a$hunter2@db
            incumbent.database.url      | postgres://${UNSET:hunter2} | postgres://hunter2
            incumbent.schedules.a.body  | "hunter2"                   | "hunter2"
            """)
    void keepsMeaningOfValueThatWorkedInEarlierVersions(String key, String text, String value) throws IOException {
        var files = load("OTHER=\"unrelated\"~" + SettingNames.toVariable(key) + "=" + text);

        assertThat(files.setting(key)).hasValue(value);
        assertThat(files.check())
                .singleElement()
                .asString()
                .contains(".env, line 2: ", "Docker Compose", "# syntax=compose")
                .doesNotContain("hunter2", "Remove");
    }

    @Test
    void keepsMeaningOfVariableThatSettingRefersTo() throws IOException {
        var files = load("PASS=a$b~INCUMBENT_DATABASE_URL=postgres://u:${PASS}@db");

        assertThat(files.setting(URL)).hasValue("postgres://u:a$b@db");
        assertThat(files.check()).singleElement().asString().contains("line 1: the value of PASS ");
    }

    /** Earlier versions did not reject a line whose variable is set in the environment. */
    @Test
    void overriddenLineDoesNotChangeMeaningOfOthers() throws IOException {
        environment.put("INCUMBENT_DATABASE_URL", "postgres://db");

        assertThat(load("INCUMBENT_DATABASE_URL=\"x\"~INCUMBENT_DATABASE_PASSWORD=a$b")
                        .setting(PASSWORD))
                .hasValue("a$b");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            incumbent.database.url      | postgres://$HOST:${PORT:-5432} | postgres://db:5432
            incumbent.database.password | ${HOST}                        | db
            quarkus.http.port           | "8081" # public                | 8081
            """)
    void usesComposeSyntaxForValueThatHadNoOtherUsefulMeaning(String key, String text, String value)
            throws IOException {
        var files = load("FOLDER=C:\\users~" + SettingNames.toVariable(key) + "=" + text);

        assertThat(files.check()).isEmpty();
        assertThat(files.setting(key)).hasValue(value);
    }

    @Test
    void warnsAboutUnsetVariableWithoutNamingIt() throws IOException {
        var files = load("export INCUMBENT_DATABASE_PASSWORD=a$hunter2");

        assertThat(files.setting(PASSWORD)).hasValue("a");
        assertThat(files.check())
                .singleElement()
                .asString()
                .contains("line 1: ", "not set", "single quotes")
                .doesNotContain("hunter2");
    }

    @ParameterizedTest
    @ValueSource(strings = {"\"hunter2", "'a'hunter2", "${hunter2", "${a:hunter2}", "${EMPTY:?hunter2}"})
    void rejectsInvalidSetting(String text) throws IOException {
        var files = load("OTHER=${~export INCUMBENT_DATABASE_PASSWORD=" + text);

        assertThatThrownBy(files::check).hasMessageContaining(".env, line 2: ").hasMessageNotContaining("hunter2");
    }

    @Test
    void ignoresVariableWithoutValueAndSettingInsideQuotes() throws IOException {
        var files = load("# syntax=compose~INCUMBENT_DATABASE_URL~NOTE='a\\~INCUMBENT_DATABASE_URL=b'");

        assertThat(files.check()).isEmpty();
        assertThat(files.setting(URL)).isEmpty();
    }

    private ConfigFiles load(String content) throws IOException {
        Files.writeString(directory.resolve(".env"), content.replace('~', '\n'));
        return new ConfigFiles(directory, environment);
    }
}
