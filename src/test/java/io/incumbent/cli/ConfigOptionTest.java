package io.incumbent.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.incumbent.cli.client.LocalInstance;
import io.incumbent.platform.config.file.ConfigFiles;
import io.incumbent.platform.config.file.ConfigOption;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@Isolated("--config, --group and --port set system properties")
class ConfigOptionTest {

    private static final List<String> PROPERTIES =
            List.of(ConfigOption.PROPERTY, "quarkus.http.port", "quarkus.http.host", LocalInstance.GROUP_KEY);

    private final Properties original = (Properties) System.getProperties().clone();
    private final Path directory;

    ConfigOptionTest(@TempDir Path directory) {
        this.directory = directory;
    }

    /** An earlier Quarkus test may have set these properties, which take precedence over any file. */
    @BeforeEach
    void clearProperties() {
        PROPERTIES.forEach(System::clearProperty);
    }

    @AfterEach
    void restoreProperties() {
        clearProperties();
        PROPERTIES.stream()
                .filter(original::containsKey)
                .forEach(name -> System.setProperty(name, original.getProperty(name)));
    }

    @ParameterizedTest
    @CsvSource({
        "a.properties, incumbent.election.group=option",
        "a b.conf, incumbent.election.group=option",
        "incumbent.env, INCUMBENT_ELECTION_GROUP=option"
    })
    void fileOverridesOtherFilesButNotEnvironment(String name, String content) throws IOException {
        Files.writeString(directory.resolve(".env"), "INCUMBENT_ELECTION_GROUP=dotenv");

        assertThat(TestCli.capture("--config", write(name, content)).action()).isEqualTo(new Action.Serve());

        assertThat(new ConfigFiles(directory, Map.of()).check()).isEmpty();
        assertThat(new ConfigFiles(directory, Map.of()).setting("incumbent.election.group"))
                .hasValue("option");
        assertThat(new ConfigFiles(directory, Map.of("INCUMBENT_ELECTION_GROUP", "variable"))
                        .setting("incumbent.election.group"))
                .hasValue("variable");
    }

    @ParameterizedTest
    @ValueSource(strings = {"--config A --config B", "--config A check --config B", "run --config A --config B true"})
    void laterFileOverridesEarlierOne(String line) throws IOException {
        var files = Map.of(
                "A", write("a.env", "INCUMBENT_ELECTION_GROUP=first\nINCUMBENT_ELECTION_TTL=5s"),
                "B", write("b.properties", "incumbent.election.group=second"));
        TestCli.capture(Stream.of(line.split(" "))
                .map(word -> files.getOrDefault(word, word))
                .toArray(String[]::new));

        var loaded = new ConfigFiles(directory, Map.of());
        assertThat(loaded.check()).isEmpty();
        assertThat(loaded.setting(LocalInstance.GROUP_KEY)).hasValue("second");
        assertThat(loaded.setting("incumbent.election.ttl")).hasValue("5s");
    }

    @Test
    void fileIsValidatedLikeOtherFiles() throws IOException {
        TestCli.capture("migrate", "--config", write("a.conf", "\nincumbent.election.grup=a"));

        assertThatThrownBy(() -> new ConfigFiles(directory, Map.of()).check())
                .hasMessageContainingAll("a.conf, line 2", "incumbent.election.group");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "run", "migrate", "status", "pause"})
    void missingFileIsAnError(String command) {
        var result = TestCli.capture(
                (command + " --config=missing.properties").strip().split(" "));

        assertThat(result.exitCode()).isEqualTo(1);
        assertThat(result.err()).contains("missing.properties does not exist");
    }

    @Test
    void rejectsYaml() throws IOException {
        assertThat(TestCli.capture("--config", write("a.yaml", "a: b")).err()).contains("unsupported format");
    }

    @Test
    void optionsOfRunMustFollowCommandName() throws IOException {
        assertThat(TestCli.capture("--config", write("a.conf", ""), "run", "true")
                        .exitCode())
                .isEqualTo(2);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"--group a", "run --group a true", "check --group=a", "migrate --group a", "--group a migrate"})
    void groupOptionOverridesEnvironmentAndFiles(String line) throws IOException {
        Files.writeString(directory.resolve(".env"), "_PROD_INCUMBENT_ELECTION_GROUP=dotenv");

        assertThat(TestCli.capture(line.split(" ")).action()).isNotInstanceOf(Action.Exit.class);

        assertThat(new ConfigFiles(directory, Map.of("INCUMBENT_ELECTION_GROUP", "variable"))
                        .setting(LocalInstance.GROUP_KEY))
                .hasValue("a");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "a b", "${other}"})
    void rejectsInvalidGroup(String name) {
        var result = TestCli.capture("pause", "--group", name);

        assertThat(result.exitCode()).isEqualTo(64);
        assertThat(result.err()).contains("--group", "the group name");
    }

    @Test
    void portOptionSetsHttpPort() {
        assertThat(TestCli.capture("--port", "8081").action()).isEqualTo(new Action.Serve());
        assertThat(System.getProperty("quarkus.http.port")).isEqualTo("8081");
    }

    private String write(String name, String content) throws IOException {
        return Files.writeString(directory.resolve(name), content).toString();
    }
}
