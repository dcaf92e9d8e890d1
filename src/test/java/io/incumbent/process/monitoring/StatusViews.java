package io.incumbent.process.monitoring;

import static io.incumbent.api.http.Requests.at;
import static io.restassured.RestAssured.given;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.incumbent.platform.logging.DurationText;
import io.incumbent.process.InstanceCluster;
import io.incumbent.process.InstanceProcess;
import io.incumbent.process.OperatorCli;
import io.incumbent.stores.LogTail;
import io.incumbent.stores.Ports;
import io.incumbent.stores.ProcessGroup;
import io.restassured.response.Response;
import java.io.IOException;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.awaitility.Awaitility;

/**
 * Compares the three views of a group's status: the HTTP API, the CLI, and the web UI in Chromium. Values that change
 * continuously, such as the length of an ongoing outage, are not compared.
 */
final class StatusViews {

    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final int MAX_COMPARED_OUTAGES = 4;
    private static final ObjectMapper JSON = new ObjectMapper();

    private final InstanceCluster cluster;
    private final Path tokenFile;
    private final String token;
    private final int readerPort = Ports.free();
    private final Path readerLog;
    private int comparisons;

    /** Starts the browser, which runs until {@code processes} is closed. */
    StatusViews(InstanceCluster cluster, ProcessGroup processes, Path tokenFile) throws IOException {
        this.cluster = cluster;
        this.tokenFile = tokenFile;
        this.token = Files.readString(tokenFile);
        this.readerLog = processes.directory().resolve("page-reader.log");
        BrowserScript.start(processes, "page-reader.mjs", List.of(Integer.toString(readerPort), token), readerLog);
    }

    /**
     * Waits until the API of an instance reports the expected status, and the web UI and the CLI agree with it.
     *
     * @param name describes the situation in failure messages and in the name of the screenshot
     * @return the content of the web UI
     */
    JsonNode awaitAgreement(String name, InstanceProcess instance, Consumer<JsonNode> expectedStatus) {
        var agreedPage = new AtomicReference<JsonNode>();
        Awaitility.await(name)
                .atMost(TIMEOUT)
                .pollInterval(Duration.ofMillis(250))
                .pollInSameThread()
                .ignoreExceptions()
                .untilAsserted(() -> agreedPage.set(assertAgreement(instance, expectedStatus)));
        readPage(instance, String.format(Locale.ROOT, "status-%02d-%s", ++comparisons, name.replace(' ', '-')));
        return requireNonNull(agreedPage.get());
    }

    /** Opens the web UI of an instance, so that a later comparison covers a page that was loaded earlier. */
    void open(InstanceProcess instance) {
        Awaitility.await("the page has loaded")
                .atMost(TIMEOUT)
                .pollInSameThread()
                .ignoreExceptions()
                .untilAsserted(
                        () -> assertThat(readPage(instance, "").path("roles")).isNotEmpty());
    }

    private JsonNode assertAgreement(InstanceProcess instance, Consumer<JsonNode> expectedStatus) throws Exception {
        var status = get(instance, "/status");
        expectedStatus.accept(status);
        var outages = status.path("instances").isNull() ? List.<JsonNode>of() : finishedOutages(instance);
        var page = readPage(instance, "");
        assertPageMatches(page, status, outages);
        assertCliMatches(instance, status, outages);
        return page;
    }

    private List<JsonNode> finishedOutages(InstanceProcess instance) {
        return get(instance, "/leadership/history").findValues("outage").stream()
                .filter(outage -> !outage.path("ongoing").asBoolean())
                .limit(MAX_COMPARED_OUTAGES)
                .toList();
    }

    private static void assertPageMatches(JsonNode page, JsonNode status, List<JsonNode> outages) {
        assertThat(page.path("errors")).isEmpty();
        for (var field : List.of("state", "title", "reason", "action")) {
            assertThat(page.path(field).asText()).isEqualTo(status.path(field).asText(""));
        }
        if (status.hasNonNull("runbook")) {
            var anchor = status.path("runbook").asText().toLowerCase(Locale.ROOT);
            assertThat(page.path("runbook").asText()).endsWith("/runbooks#" + anchor);
        }
        var details = page.path("details");
        assertThat(details.path("Term").asText().split(",", 2)[0])
                .isEqualTo(status.at("/leader/term").asText());
        var latest = status.path("outage");
        assertThat(details.has("No leader for"))
                .isEqualTo(latest.path("ongoing").asBoolean());
        if (latest.hasNonNull("to")) {
            assertThat(outages).first().isEqualTo(latest);
            var label = latest.path("planned").asBoolean() ? "Last handover" : "Last outage";
            assertThat(details.path(label).asText()).isEqualTo(duration(latest) + " without a leader");
        }
        var roles = new TreeMap<String, String>();
        for (var member : status.path("instances")) {
            if (!member.path("role").asText().equals("stopped")) {
                roles.put(
                        member.path("hostname").asText(),
                        member.path("roleLabel").asText());
            }
        }
        assertThat(page.path("roles")).isEqualTo(JSON.valueToTree(roles));
        var bars = page.path("outages").valueStream().map(JsonNode::asText).toList();
        for (var outage : outages) {
            assertThat(bars).contains("No leader for " + duration(outage) + ": " + description(outage));
        }
        if (latest.path("ongoing").asBoolean()) {
            assertThat(bars).first().asString().endsWith(description(latest));
        }
    }

    private void assertCliMatches(InstanceProcess instance, JsonNode status, List<JsonNode> outages) throws Exception {
        var cli = new OperatorCli(cluster, instance, tokenFile);
        var statusCommand = cli.capture("status");
        var instancesCommand = cli.capture("instances");
        var historyCommand = cli.capture("history");
        var statusText = statusCommand.output();
        var instancesText = instancesCommand.output();
        var historyText = historyCommand.output();

        assertThat(statusText.lines()).first().isEqualTo(status.path("title").asText());
        assertThat(statusText)
                .contains(status.path("reason").asText(), status.path("action").asText(""))
                .contains(status.path("runbookUrl").asText(""));
        if (status.hasNonNull("leader")) {
            var leader = status.path("leader");
            assertThat(statusText).contains("Term: " + leader.path("term") + ",");
            assertThat(historyText)
                    .containsPattern("(?m)^" + leader.path("term") + " +"
                            + leader.path("instance").asText() + " ");
        }
        var latest = status.path("outage");
        if (latest.hasNonNull("to")) {
            assertThat(statusText).contains("outage: " + duration(latest) + ",");
        }
        if (status.path("instances").isNull()) {
            assertThat(instancesCommand.exitCode()).as(instancesText).isNotZero();
            assertThat(historyCommand.exitCode()).as(historyText).isNotZero();
        }
        for (var member : status.path("instances")) {
            assertThat(instancesText.lines())
                    .filteredOn(line -> line.startsWith(member.path("instance").asText()))
                    .singleElement()
                    .asString()
                    .containsIgnoringCase(member.path("roleLabel").asText());
        }
        for (var outage : outages) {
            assertThat(historyText.lines())
                    .anyMatch(
                            line -> line.contains(" " + duration(outage) + " ") && line.contains(description(outage)));
        }
        if (latest.path("ongoing").asBoolean()) {
            assertThat(historyText).contains(description(latest));
        }
    }

    private static String duration(JsonNode outage) {
        long millis = outage.path("millis").asLong();
        if (millis >= Duration.ofMinutes(1).toMillis()) {
            return DurationText.of(Duration.ofMillis(millis));
        }
        // Round the binary value, as JavaScript does.
        var seconds = new BigDecimal(Math.max(0.01, millis / 1000.0));
        return seconds.setScale(millis < 1000 ? 2 : 1, RoundingMode.HALF_UP) + " s";
    }

    private static String description(JsonNode outage) {
        return outage.path("description").asText();
    }

    private JsonNode readPage(InstanceProcess instance, String screenshot) {
        try {
            return json(given(at(readerPort))
                    .queryParams("url", url(instance) + "/", "screenshot", screenshot)
                    .get("/"));
        } catch (Exception e) {
            throw new AssertionError("cannot read the page: " + LogTail.of(readerLog, 20), e);
        }
    }

    private static String url(InstanceProcess instance) {
        return "http://127.0.0.1:" + instance.httpPort();
    }

    JsonNode get(InstanceProcess instance, String path) {
        return json(given(at(instance.httpPort()))
                .header("Authorization", "Bearer " + token)
                .get(path));
    }

    private static JsonNode json(Response response) {
        assertThat(response.statusCode()).as(response.asString()).isEqualTo(200);
        try {
            return JSON.readTree(response.asByteArray());
        } catch (IOException e) {
            throw new AssertionError(response.asString(), e);
        }
    }
}
