package io.incumbent.platform.config.file;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.smallrye.config.PropertiesConfigSource;
import io.smallrye.config.SmallRyeConfigBuilder;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ConfigFilesTest {

    private static final String GROUP = "incumbent.election.group";
    private static final String PROPERTIES = "config/application.properties";

    private final Map<String, String> environment = new HashMap<>(Map.of("QUARKUS_PROFILE", "staging"));

    @TempDir
    Path directory;

    @ParameterizedTest
    @ValueSource(
            strings = {
                "\uFEFFincumbent.election.group=orders\r\n",
                "\uFEFF%staging.incumbent.election.group=orders\nincumbent.election.group=other",
                "\uFEFF# incumbent.election.group=old\r\nincumbent.election.group : orders \t\r\n",
                "incumbent.election.group=orders\nincumbent.election.group=orders\n;incumbent.election.group=old",
                "incumbent.election.group=ord\\\n  ers\nincumbent.election.ttl=9s",
                "INCUMBENT_NAME=orders\nincumbent.election.group=${INCUMBENT_NAME}\nother.key=\"a\"\nother.key=b",
                "incumbent.election.group=orders\nincumbent.schedules.\"a.b\".body=\"text # 1\""
            })
    void readsPropertiesFile(String content) throws IOException {
        write(PROPERTIES, content);
        assertReadsGroup();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "\uFEFFINCUMBENT_ELECTION_GROUP=orders \r\nNAME=Zoë",
                "incumbent_election_group=orders",
                "NAME=a\rINCUMBENT_ELECTION_GROUP=orders\r",
                "incumbent.election.group=orders",
                "_STAGING_INCUMBENT_ELECTION_GROUP=orders"
            })
    void readsDotEnvFile(String content) throws IOException {
        write(".env", content);
        assertReadsGroup();
    }

    @ParameterizedTest
    @ValueSource(strings = {"config/application-staging.properties", "extra.properties", "extra-staging.properties"})
    void checksProfileFilesAndLocations(String name) throws IOException {
        write(PROPERTIES, "");
        environment.put(
                "QUARKUS_CONFIG_LOCATIONS", write("extra.properties", "").toString());
        write(name, "\uFEFF" + GROUP + "=orders");
        assertReadsGroup();
        assertRejected(write(name, "Incumbent.election.group=hunter2"), "line 1: unknown setting");
    }

    @Test
    void environmentOverridesFirstKeyOfFileWithByteOrderMark() throws IOException {
        write(PROPERTIES, "\uFEFF" + GROUP + "=other");
        environment.put("INCUMBENT_ELECTION_GROUP", "orders");
        assertReadsGroup();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            INCUMBENT_ELECTION_GROUP=hunter2                     | Did you mean incumbent.election.group?
            incumbent.election.renewInterval=hunter2             | Did you mean incumbent.election.renew-interval?
            incumbant.election.group=hunter2                     | Did you mean incumbent.election.group?
            incumbent.election.heartbeat=hunter2                 | unknown setting incumbent.election.heartbeat
            incumbent.group=hunter2                              | Did you mean incumbent.election.group?
            QUARKUS_HTTP_PORT=hunter2                            | unknown setting QUARKUS_HTTP_PORT
            incumbent.database.passwordhunter2=                  | unknown setting.
            export incumbent.election.group=hunter2              | the line must start with the key
            -Dincumbent.election.group=hunter2                   | the line must start with the key
            \u200Bincumbent.election.group=hunter2               | U+200B
            incumbent.database.password\u00A0=hunter2            | U+00A0
            incumbent.election.ttl=hunter2                       | already set to a different value on line 1
            incumbent:~  election:~    group: hunter2            | YAML
            other=hunter2\\~incumbent.election.group=a           | the backslash at the end of the line
            incumbent.signals.secrets=${hunter2}                 | a variable that is not set
            folder=C:\\users\\hunter2                            | malformed Unicode escape
            """)
    void rejectsLineThatWouldBeIgnoredOrMisread(String lines, String cause) throws IOException {
        var file = write(PROPERTIES, "incumbent.election.ttl=9s\n" + lines.replace('~', '\n'));
        assertRejected(file, "line 2: ", cause);
    }

    @ParameterizedTest
    @CsvSource({PROPERTIES + ", UTF-16", PROPERTIES + ", ISO-8859-1", ".env, UTF-16LE"})
    void rejectsFileThatIsNotUtf8(String name, Charset charset) throws IOException {
        assertRejected(write(name, "incumbent.database.password=hunter2ü", charset), "save the file as UTF-8");
    }

    @Test
    void suggestsNameForMisspelledSecret() throws IOException {
        var file = write(".env", "INCUMBENT_DATABASE_PASSWORDD=hunter2");
        assertRejected(file, "Did you mean INCUMBENT_DATABASE_PASSWORD?");
    }

    @Test
    void rejectsCarriageReturnAsLineEnding() throws IOException {
        assertRejected(write(PROPERTIES, "a=b\r" + GROUP + "=hunter2\r"), "line endings");
    }

    /** Quarkus reads a properties file with the parser of SmallRye Config, which keeps the mark in the first key. */
    @Test
    void removesByteOrderMarkFromFileThatQuarkusLoads() throws IOException {
        var url = write(PROPERTIES, "\uFEFF" + GROUP + "=orders \r\n").toUri().toURL();
        var config = new SmallRyeConfigBuilder()
                .withInterceptors(new EditorArtifacts())
                .withSources(new PropertiesConfigSource(url))
                .build();

        assertThat(config.getPropertyNames()).containsExactly(GROUP);
        assertThat(config.getValue(GROUP, String.class)).isEqualTo("orders");
    }

    @Test
    void warnsAboutLineThatMayBeIntentional() throws IOException {
        var file = write(".env", "INCUMBENT_GROUP=hunter2");

        assertThat(load().check())
                .singleElement()
                .asString()
                .contains(file + ", line 1: ", "stop all instances")
                .doesNotContain("hunter2");
    }

    @Test
    void removesCarriageReturnFromVariableUnlessItIsSecret() {
        environment.putAll(Map.of("INCUMBENT_DATABASE_USERNAME", "user\r", "INCUMBENT_DATABASE_PASSWORD", "secret\r"));

        assertThat(load().setting("incumbent.database.username")).hasValue("user");
        assertThat(load().setting("incumbent.database.password")).hasValue("secret\r");
    }

    @Test
    void keepsWhitespaceInSecrets() throws IOException {
        write(PROPERTIES, "incumbent.database.password=secret ");
        assertThat(load().setting("incumbent.database.password")).hasValue("secret ");
    }

    @Test
    void reportsLocationsThatAreNotRead() throws IOException {
        environment.put(
                "QUARKUS_CONFIG_LOCATIONS", directory.resolve("settings.conf").toString());
        assertThat(load().check()).singleElement().asString().contains("does not exist");
        assertRejected(write("settings.conf", GROUP + "=hunter2"), "only .properties files");
    }

    @Test
    void singleSettingIsUnaffectedByMistakesInOthers() throws IOException {
        write(PROPERTIES, "quarkus.http.port=8081\nINCUMBENT_ELECTION_GROUP=orders");
        assertThat(load().setting("quarkus.http.port")).hasValue("8081");
        assertThatThrownBy(() -> load().setting(GROUP)).hasMessageContaining("line 2");
    }

    private void assertReadsGroup() {
        assertThat(load().check()).isEmpty();
        assertThat(load().setting(GROUP)).hasValue("orders");
    }

    private void assertRejected(Path file, String... causes) {
        assertThatThrownBy(() -> load().check())
                .hasMessageContaining(file.toString())
                .hasMessageContainingAll(causes)
                .hasMessageNotContaining("hunter2");
    }

    private ConfigFiles load() {
        return new ConfigFiles(directory, environment);
    }

    private Path write(String name, String content) throws IOException {
        return write(name, content, UTF_8);
    }

    private Path write(String name, String content, Charset charset) throws IOException {
        Files.createDirectories(directory.resolve("config"));
        return Files.writeString(directory.resolve(name), content, charset);
    }
}
