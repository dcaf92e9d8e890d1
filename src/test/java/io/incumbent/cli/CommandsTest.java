package io.incumbent.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.incumbent.cli.syntax.Command;
import io.incumbent.cli.syntax.ExitCode;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests how commands validate their arguments and settings, and where they send requests. */
class CommandsTest {

    private static final Map<String, String> SMOKE_TEST_ENVIRONMENT = Map.of(
            "SMOKE_TEST_SERVICE", "incumbent",
            "SMOKE_TEST_SECRETS", "whsec_MDEyMzQ1Njc4OTAxMjM0NTY3ODkwMTIz");

    private final ByteArrayOutputStream out = new ByteArrayOutputStream();
    private final ByteArrayOutputStream err = new ByteArrayOutputStream();

    @Test
    void delegatesServiceAndMigrateCommandsToQuarkus() {
        assertThat(run(Map.of())).isEmpty();
        assertThat(run(Map.of(), "migrate")).isEmpty();
        assertThat(output()).isEmpty();
    }

    @ParameterizedTest
    @EnumSource
    void commandPrintsItsOwnCompleteHelp(Command command) {
        var name = command.commandName();
        assertThat(run(Map.of(), name, "-h")).hasValue(0);
        var help = output();
        assertThat(help).startsWith("Usage: incumbent " + name).contains("--config", "Exit codes:", "Examples:");
        assertThat(command.examples).contains("incumbent " + name);

        out.reset();
        assertThat(run(Map.of(), "help", name)).hasValue(0);
        assertThat(output()).isEqualTo(help);
    }

    @ParameterizedTest
    @EnumSource
    void usageErrorHasItsDocumentedExitCode(Command command) {
        int code = run(Map.of(), command.commandName(), "--no-such-option").orElseThrow();
        assertThat(ExitCode.meanings(command).get(code)).startsWith("Invalid command line");
    }

    @ParameterizedTest
    @ValueSource(strings = {"help", "--help", "-h"})
    void topLevelHelpGroupsCommandsAndNamesEssentials(String argument) {
        assertThat(run(Map.of(), argument)).hasValue(0);
        assertThat(output())
                .contains(
                        "Manage the election:",
                        "INCUMBENT_DATABASE_URL",
                        "8080",
                        "9000",
                        "docs/reference/configuration.md");
    }

    @ParameterizedTest
    @ValueSource(strings = {"version", "--version", "-V"})
    void printsVersion(String argument) {
        assertThat(run(Map.of(), argument)).hasValue(0);
        assertThat(output()).matches("incumbent \\d\\S+\\R");
    }

    @Test
    void completionCoversAllCommandsAndChoices() {
        assertThat(run(Map.of(), "completion")).hasValue(0);
        assertThat(output()).contains("step-down", "--stop-timeout", "--received-after", "DEAD");
    }

    @ParameterizedTest
    @CsvSource({"'', /leadership/pause", "/app, /app/leadership/pause", "/a%20b/, /a%20b/leadership/pause"})
    void sendsTokenOnlyToPathOfUrl(String prefix, String expectedPath, @TempDir Path directory) throws IOException {
        var tokens = Files.writeString(directory.resolve("tokens"), "\uFEFFtoken-0123456789abcdef\r\n");
        var requests = new CopyOnWriteArrayList<String>();
        var server = HttpServer.create(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0), 0);
        server.createContext("/", exchange -> {
            requests.add(exchange.getRequestURI() + " "
                    + exchange.getRequestHeaders().getFirst("Authorization"));
            var body = StubApi.LEADERSHIP.getBytes(StandardCharsets.UTF_8);
            exchange.getResponseHeaders().set("Connection", "close");
            exchange.sendResponseHeaders(exchange.getRequestMethod().equals("GET") ? 200 : 404, body.length);
            exchange.getResponseBody().write(body);
            exchange.close();
        });
        server.start();
        try {
            var url = "http://127.0.0.1:" + server.getAddress().getPort() + prefix;
            assertThat(run(Map.of(), "pause", "--url", url, "--token-file", tokens.toString()))
                    .hasValue(1);
        } finally {
            server.stop(0);
        }
        assertThat(requests)
                .containsExactly(
                        expectedPath.replace("/pause", " null"), expectedPath + " Bearer token-0123456789abcdef");
    }

    @Test
    void reportsInvalidLineOfTokenFile(@TempDir Path directory) throws IOException {
        var tokens = Files.writeString(directory.resolve("tokens"), "# Alice\ntiny\n");
        assertThat(run(Map.of(), "pause", "--token-file", tokens.toString())).hasValue(64);
        assertThat(output()).contains("line 2 is shorter than 16 characters");
    }

    @Test
    void quietOptionTakesNoValue() {
        assertThat(run(Map.of(), "status", "--quiet=true")).hasValue(64);
    }

    @ParameterizedTest
    @CsvSource({
        "http://admin:Tiger Zebra@127.0.0.1:1, 64",
        "http://127.0.0.1:1/Tiger/Zebra@127.0.0.1:1, 64",
        "http://127.0.0.1:1?token=TigerZebra, 64",
        "admin:TigerZebra@127.0.0.1:1, 3",
        "http://admin:TigerZebra@127.0.0.1:1, 3"
    })
    void doesNotPrintPasswordInUrl(String url, int exitCode) {
        var result = TestCli.capture("status", "--url", url);
        assertThat(result.err()).contains("127.0.0.1:1").doesNotContain("Tiger", "Zebra");
        assertThat(result.exitCode()).isEqualTo(exitCode);
    }

    @Test
    void suggestsSimilarCommandForTypo() {
        assertThat(run(Map.of(), "stepdown")).hasValue(64);
        assertThat(output()).contains("step-down");
    }

    @ParameterizedTest
    @CsvSource({
        "transfer,INSTANCE",
        "status --url ftp://localhost,Use http:// or https://",
        "status --url http:/localhost,Use a full URL",
        "step-down --for soon,'soon'",
        "step-down --for 25h,from 0 ms to 1 d",
        "signals --status lost,COMPLETED",
        "signals 1 --key a,--key cannot be combined with a signal ID",
        "history --limit 0,an integer from 1 to 1000",
        "history --from 2026,a timestamp",
        "retry,or --status",
        "retry --source a,or --status",
        "signals --header push,a header name and a value",
        "status -o yaml,text or json",
        "migrate now,'incumbent migrate --help'",
        "check --quiet,--quiet",
        "-x,Unknown option",
        "--port http,an integer",
        "--port 1 status,only to starting an instance",
        "help nothing,Unknown command",
        "pause --url http://localhost/?a=b,Remove the query"
    })
    void reportsMissingOrInvalidArgument(String arguments, String expectedMessage) {
        assertThat(run(Map.of(), arguments.split(" ", -1))).hasValue(64);
        assertThat(output()).contains(expectedMessage);
    }

    @ParameterizedTest
    @ValueSource(strings = {"status --quiet --quiet", "status --quiet --json", "status --quiet --url localhost:1"})
    void usageErrorOfQuietStatusDoesNotMeanNoLeader(String arguments) {
        assertThat(run(Map.of(), arguments.split(" ", -1))).hasValue(64);
        assertThat(output()).contains("--quiet", "incumbent status --help");
    }

    @ParameterizedTest
    @ValueSource(strings = {"smoke-test", "smoke-test one", "smoke-test one-endpoint failover"})
    void rejectsUnknownSmokeTestAndListsValidOnes(String arguments) {
        assertThat(run(SMOKE_TEST_ENVIRONMENT, arguments.split(" ", -1))).hasValue(2);
        assertThat(output()).hasLineCount(1).contains("one of one-endpoint, signed-signal, unsigned-signal, failover");
    }

    @ParameterizedTest(name = "{0}={1}")
    @CsvSource(delimiter = '|', textBlock = """
            SMOKE_TEST_SERVICE       | ''           | is not set. Set it to the name of the Service
            SMOKE_TEST_SERVICE       | a/b          | is 'a/b'. It must be a valid Kubernetes name
            SMOKE_TEST_NAMESPACE     | Shop         | is 'Shop'. It must be a valid Kubernetes name
            SMOKE_TEST_PORT          | http         | is 'http'. It must be a port number from 1 to 65535
            SMOKE_TEST_PORT          | 65536        | is '65536'. It must be a port number from 1 to 65535
            SMOKE_TEST_TIMEOUT       | soon         | is 'soon'. It must be a positive duration
            SMOKE_TEST_TIMEOUT       | 0s           | is '0s'. It must be a positive duration
            SMOKE_TEST_TIMEOUT       | 2h           | is '2h'. It must be a positive duration of at most 1h
            SMOKE_TEST_SECRETS       | ''           | neither SMOKE_TEST_SECRETS nor SMOKE_TEST_BEARER_TOKENS is set
            SMOKE_TEST_SECRETS       | whsec_c2hvcnQ= | secret 1 of 1: a secret must be whsec_
            SMOKE_TEST_BEARER_TOKENS | 0123456789abcdef | both SMOKE_TEST_SECRETS and SMOKE_TEST_BEARER_TOKENS are set
            """)
    void reportsInvalidSettingInOneLine(String variable, String value, String expectedMessage) {
        var environment = new HashMap<>(SMOKE_TEST_ENVIRONMENT);
        environment.put(variable, value);

        assertThat(run(environment, "smoke-test", "signed-signal")).hasValue(2);
        assertThat(output())
                .hasLineCount(1)
                .startsWith("incumbent smoke-test cannot run: ")
                .contains(variable, expectedMessage);
        assertThat(output()).doesNotContain("whsec_c2hvcnQ=", "0123456789abcdef");
    }

    @Test
    void reportsMissingKubernetesApiOutsideCluster() {
        assertThat(run(SMOKE_TEST_ENVIRONMENT, "smoke-test", "one-endpoint")).hasValue(2);
        assertThat(output()).hasLineCount(1).contains("KUBERNETES_SERVICE_HOST is not set");
    }

    private OptionalInt run(Map<String, String> environment, String... arguments) {
        return TestCli.run(
                List.of(arguments), environment, new PrintStream(out, true, UTF_8), new PrintStream(err, true, UTF_8));
    }

    private String output() {
        return out.toString(UTF_8) + err.toString(UTF_8);
    }
}
