package io.incumbent.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.incumbent.cli.client.LocalInstance;
import io.incumbent.platform.config.file.ConfigOption;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Properties;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that a command uses a listener only if it is an instance of the intended group. */
@Isolated("--config and --group set system properties")
class GroupSelectionTest {

    private static final List<String> PROPERTIES = List.of(
            ConfigOption.PROPERTY,
            LocalInstance.GROUP_KEY,
            "quarkus.config.locations",
            "quarkus.http.host",
            "quarkus.http.port",
            "quarkus.management.host",
            "quarkus.management.port");
    private static final String HEALTH = "/q/health/group/instance";

    @AutoClose
    private final StubApi listener = new StubApi();

    private final Properties original = (Properties) System.getProperties().clone();
    private final Path directory;

    GroupSelectionTest(@TempDir Path directory) {
        this.directory = directory;
    }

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
    @ValueSource(
            strings = {
                "status",
                "instances",
                "history",
                "step-down",
                "transfer a",
                "pause",
                "resume",
                "cordon a",
                "uncordon a"
            })
    void usesDatabaseIfPortBelongsToAnotherGroup(String line) throws IOException {
        assertThat(run("payroll", line).action()).isInstanceOf(Action.QueryDatabase.class);
        assertOnlyIdentified();
    }

    @ParameterizedTest
    @ValueSource(strings = {"", " "})
    void changeThroughLocalInstanceRequiresGroupNameInSettings(String group) throws IOException {
        listener.respond("/leadership/pause", "{}");

        var result = run(group, "pause");

        assertThat(result.action()).isEqualTo(new Action.Exit(3));
        assertThat(result.err()).contains("the settings name no group");
    }

    @ParameterizedTest
    @ValueSource(strings = {"step-down", "transfer a", "pause", "resume", "cordon a", "uncordon a"})
    void changeThroughDatabaseRequiresGroupName(String line) throws IOException {
        listener.respond("/leadership", 404, "{}");

        var result = run("", line);

        assertThat(result.action()).isEqualTo(new Action.Exit(3));
        assertThat(result.err()).contains("specify the group with --group");
    }

    @ParameterizedTest
    @ValueSource(strings = {"status", "instances", "history"})
    void queryThroughDatabaseNeedsNoGroupName(String line) throws IOException {
        listener.respond("/leadership", 404, "{}");

        assertThat(run("", line).action()).isInstanceOf(Action.QueryDatabase.class);
    }

    @ParameterizedTest
    @CsvSource({"status, 200", "history, 404", "pause, 200", "pause, 307"})
    void usesDatabaseIfPortBelongsToAnotherProgram(String line, int status) throws IOException {
        listener.respond("/leadership", status, "{\"role\":\"admin\",\"group\":\"shop\"}");

        assertThat(run("shop", line).action()).isInstanceOf(Action.QueryDatabase.class);
        assertOnlyIdentified();
    }

    @ParameterizedTest
    @ValueSource(strings = {"queue", "signals", "retry 1", "retry --status dead"})
    void queueCommandsRejectAnotherGroup(String line) throws IOException {
        var result = run("payroll", line);

        assertThat(result.exitCode()).isEqualTo(1);
        assertThat(result.err()).contains("belongs to group 'shop', not 'payroll'");
        assertOnlyIdentified();
    }

    @ParameterizedTest
    @CsvSource({
        "/leadership, 401",
        "/leadership, 403",
        "/leadership/pause, 401",
        "/leadership/pause, 403",
        "/leadership/pause, 307"
    })
    void neitherFallsBackNorFollowsRedirectAfterRejection(String path, int status) throws IOException {
        listener.respond(path, status, "{}");

        assertThat(run("shop", "pause").exitCode()).isEqualTo(1);
        assertThat(listener.requests()).last().asString().contains(path);
        assertThat(listener.authorizedPaths()).doesNotContain("/leadership");
    }

    @ParameterizedTest
    @CsvSource({"status, 401, 3", "history, 403, 1"})
    void statusCommandsDoNotFallBackAfterRejection(String line, int status, int exitCode) throws IOException {
        listener.respond("/leadership", status, "{}");

        var result = run("shop", line);

        assertThat(result.action()).isEqualTo(new Action.Exit(exitCode));
        assertThat(result.err()).contains("set quarkus.http.port to a different port");
    }

    @ParameterizedTest
    @ValueSource(strings = {"pause --group payroll", "--group payroll pause", "status --group payroll"})
    void urlMustMatchGroupOption(String line) throws IOException {
        var result = run("shop", line + " --url 127.0.0.1:" + listener.port());

        assertThat(result.exitCode()).isEqualTo(1);
        assertThat(result.err()).contains("belongs to group 'shop', not 'payroll'");
        assertOnlyIdentified();
    }

    @Test
    void urlWithoutGroupOptionAcceptsAndNamesAnyGroup() throws IOException {
        listener.respond("/leadership/pause", "{}");

        assertThat(run("payroll", "pause --url 127.0.0.1:" + listener.port()).out())
                .startsWith("Group: shop\nAutomatic failover paused.");
        assertThat(listener.authorizedPaths()).containsExactly("/leadership/pause");
    }

    @Test
    void urlOfAnotherProgramReceivesNoToken() throws IOException {
        listener.respond("/leadership", "{}");

        assertThat(run("shop", "pause --url 127.0.0.1:" + listener.port()).exitCode())
                .isEqualTo(1);
        assertOnlyIdentified();
    }

    @ParameterizedTest
    @CsvSource({"shop, 200, 0", "shop, 503, 1", "'', 200, 0"})
    void quietStatusReportsHealthProbe(String group, int status, int exitCode) throws IOException {
        listener.respond(HEALTH, status, "{\"checks\":[{\"data\":{\"group\":\"shop\",\"trustedForMillis\":0}}]}");

        assertThat(run(group, "status --quiet").exitCode()).isEqualTo(exitCode);
    }

    /** The responses come from another program and from another group. */
    @ParameterizedTest
    @ValueSource(strings = {"", "\"group\":\"other\",\"trustedForMillis\":0"})
    void quietStatusIgnoresHealthOfOthers(String data) throws IOException {
        listener.respond(HEALTH, "{\"checks\":[{\"data\":{" + data + "}}]}");

        assertThat(run("payroll", "status --quiet").action()).isEqualTo(new Action.QueryHealth(false));
    }

    @Test
    void changesNothingIfAnUnreadFileNamesADatabase() throws IOException {
        var unread = Files.writeString(
                directory.resolve("settings.txt"), "incumbent.database.url=postgresql://127.0.0.1/other");
        System.setProperty("quarkus.config.locations", unread.toString());

        var result = run("shop", "queue delete --status dead --yes");

        assertThat(result.exitCode()).isEqualTo(1);
        assertThat(result.err()).contains("settings.txt");
        assertThat(listener.authorizedPaths()).isEmpty();
    }

    /** An instance behind a container's published port does not reveal which database it uses. */
    @Test
    void doesNotTrustInstanceThatWithholdsItsDatabase() throws IOException {
        listener.respond("/leadership", "{\"group\":\"shop\",\"role\":\"leader\",\"trustedForMillis\":1}");
        var settings = Files.writeString(
                directory.resolve("database.properties"), "incumbent.database.url=postgresql://127.0.0.1/shop");
        System.setProperty("quarkus.config.locations", settings.toString());

        assertThat(run("shop", "status").action()).isInstanceOf(Action.VerifyInstance.class);
        assertOnlyIdentified();
    }

    private void assertOnlyIdentified() {
        assertThat(listener.requests()).containsExactly("GET /leadership");
        assertThat(listener.authorizedPaths()).isEmpty();
    }

    /** Runs a command with a configuration file that contains the group, a token file and the listener's port. */
    private TestCli.Result run(String group, String line) throws IOException {
        var tokens = Files.writeString(directory.resolve("tokens"), "token-0123456789abcdef");
        var file = Files.writeString(directory.resolve("a.properties"), """
                quarkus.http.host=127.0.0.1
                quarkus.http.port=%1$d
                quarkus.management.host=127.0.0.1
                quarkus.management.port=%1$d
                incumbent.access.operators-file=%2$s
                %3$s
                """.formatted(
                        listener.port(), tokens, group.isEmpty() ? "" : LocalInstance.GROUP_KEY + "=" + group));
        return TestCli.capture((line + " --config " + file).split(" "));
    }
}
