package io.incumbent.platform.config.file;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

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
        var files = load("HOST=file~export LOCAL: local~INCUMBENT_DATABASE_PASSWORD = " + text);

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
    void readsQuotesCommentsAndExport(String line) throws IOException {
        var files = load(line + "~INCUMBENT_DATABASE_PASSWORD=\"hunter2\"\r~");

        assertThat(files.check()).isEmpty();
        assertThat(files.setting(URL)).hasValue("postgres://db");
        assertThat(files.setting(PASSWORD)).hasValue("hunter2");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            a$hunter2          | not set
            "a${hunter2}"      | not set
            ${EMPTY:?hunter2}  | not set
            ${OTHER:-hunter2}  | line 1, which refers to a variable that is not set
            ${hunter2          | invalid ${...} expression
            ${a:hunter2}       | invalid ${...} expression
            "hunter2           | unbalanced quotes
            'a'hunter2         | unbalanced quotes
            """)
    void rejectsInvalidValueWithoutShowingIt(String text, String cause) throws IOException {
        var files = load("OTHER=a$hunter2~INCUMBENT_DATABASE_PASSWORD=" + text);

        assertThatThrownBy(files::check)
                .hasMessageContainingAll(".env, line 2: ", cause, "single quotes")
                .hasMessageNotContaining("hunter2");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "INCUMBENT_STOP_TIMEOUT",
                "INCUMBENT_ELECTION_HEARTBEAT",
                "incumbent.ledger.timeout",
                "INCUMBENT_SOURCES_SHOP_SECRETS_0"
            })
    void rejectsUnknownNameAsInEnvironment(String name) throws IOException {
        assertThatThrownBy(load(name + "=hunter2")::check)
                .hasMessageContaining(".env, line 1: unknown setting " + name)
                .hasMessageNotContaining("hunter2");
    }

    @Test
    void ignoresVariablesOfOtherPrograms() throws IOException {
        assertThat(load("A=$UNSET~B=${~INCUMBENT_PORT=tcp://10.0.0.1:80~INCUMBENT_TERM=1")
                        .check())
                .isEmpty();
    }

    /** The expected results come from the parser of systemd 252. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            A = a b#c$1"d"          | false
            A='$HOST \\n #~b'      | false
            A="a\\"\\\\\\$HOST\\x #" | false
            ; A comment~A=a         | false
            A='secret' # May        | true
            A=secret # May          | true
            export A=a              | true
            A: a                    | true
            a.b=a                   | true
            A=$HOST                 | true
            A="a$$b"                | true
            A="a\\nb"               | true
            A=C:\\users             | true
            A='it\\'s'              | true
            `# C:\\~A=a`            | true
            \uFEFFA=a               | true
            """)
    void findsLineThatSystemdReadsDifferently(String content, boolean differs) throws IOException {
        var file = Files.writeString(directory.resolve("a.env"), content.replace('~', '\n') + "\r\n");

        assertThat(SystemdSyntax.findDifferences(ConfigFile.readDotEnv(file, environment)))
                .hasSize(differs ? 1 : 0);
    }

    @Test
    void ignoresVariableWithoutValueAndSettingInsideQuotes() throws IOException {
        var files = load("INCUMBENT_DATABASE_URL~NOTE='a\\~INCUMBENT_DATABASE_URL=b'");

        assertThat(files.check()).isEmpty();
        assertThat(files.setting(URL)).isEmpty();
    }

    private ConfigFiles load(String content) throws IOException {
        Files.writeString(directory.resolve(".env"), content.replace('~', '\n'));
        return new ConfigFiles(directory, environment);
    }
}
