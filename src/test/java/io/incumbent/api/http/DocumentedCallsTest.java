package io.incumbent.api.http;

import static io.incumbent.api.http.Requests.at;
import static io.restassured.RestAssured.given;
import static org.assertj.core.api.Assertions.assertThat;

import io.incumbent.api.intake.StubIntake;
import io.incumbent.api.queue.TestQueue;
import io.incumbent.api.status.TestLeadershipQueries;
import io.incumbent.documentation.CurlCommand;
import io.incumbent.documentation.Document;
import io.incumbent.election.Term;
import io.incumbent.election.TestLeadership;
import io.incumbent.stores.NeedsServers;
import io.incumbent.webhook.intake.IntakeResult;
import io.quarkus.test.common.http.TestHTTPResource;
import io.quarkus.test.junit.QuarkusTest;
import io.quarkus.test.junit.TestProfile;
import io.vertx.core.json.JsonObject;
import jakarta.inject.Inject;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Verifies that the paths in the documentation exist and that its curl commands return the documented responses. */
@NeedsServers
@QuarkusTest
@TestProfile(NoStoresProfile.class)
class DocumentedCallsTest {

    private static final UUID ID = UUID.fromString("019ab3d4-7c0e-7000-9f1c-3b0f5ad1c2e4");

    private static final Pattern CALL_PATTERN =
            Pattern.compile("(?:(GET|HEAD|POST) )?(/(?:[a-z][a-z/{}-]*)?)(?:\\?.*)?");

    /** File system paths and JSON pointers that look like URL paths. */
    private static final Pattern NON_URL_PATH =
            Pattern.compile("/(bin|dev|etc|home|opt|proc|run|srv|tmp|usr|var|licenses|secret|a)(/.*)?");

    /** The management port used in the documentation. */
    private static final int MANAGEMENT_PORT = 9000;

    @Inject
    TestLeadership leadership;

    @Inject
    TestHealth health;

    @Inject
    TestLeadershipQueries history;

    @Inject
    TestQueue queue;

    @Inject
    StubIntake intake;

    @TestHTTPResource("/")
    URI mainUri;

    @TestHTTPResource(management = true)
    URI managementUri;

    @Test
    void everyCurlCommandReturnsDocumentedResponse() {
        queue.reset();
        history.reset();
        health.setDatabaseReady(true);
        leadership.becomeLeader(7);
        intake.respondWith(new IntakeResult.Accepted(ID, Optional.of(new Term(7))));
        int commandCount = 0;
        for (var document : Document.all()) {
            var blocks = document.blocks();
            for (int i = 0; i < blocks.size(); i++) {
                var commands = CurlCommand.findAllIn(blocks.get(i));
                for (var command : commands) {
                    boolean hasResponseBlock = command.equals(commands.getLast()) && i + 1 < blocks.size();
                    assertResponseMatches(
                            document.path() + ": " + command,
                            command,
                            Optional.of(blocks.get(hasResponseBlock ? i + 1 : i))
                                    .filter(block -> block.language().equals("json")));
                    commandCount++;
                }
            }
        }
        assertThat(commandCount).isGreaterThan(10);
    }

    /** Runs the command and asserts that it succeeds and returns the same fields as the documented response, if any. */
    private void assertResponseMatches(
            String description, CurlCommand command, Optional<Document.Block> documentedResponse) {
        var response = command.send(port -> port == MANAGEMENT_PORT ? managementUri : mainUri);

        assertThat(response.statusCode()).as(description).isEqualTo(200);
        documentedResponse.ifPresent(json -> JsonShape.assertSameFields(
                description, new JsonObject(json.text()), new JsonObject(response.asString())));
    }

    @Test
    void everyDocumentedPathExists() throws IOException {
        var operations = operations();
        var paths = operations.stream().map(call -> call.replaceAll(".* ", "")).toList();
        var providerTable = Files.readString(Path.of("src/main/resources/senders.properties"));

        assertThat(documentedCalls(Document.all())
                        .filter(call -> !NON_URL_PATH.matcher(call).matches() && !providerTable.contains(call))
                        .filter(call -> !isServed(call, operations, paths)))
                .isEmpty();
    }

    private boolean isServed(String call, Set<String> operations, List<String> paths) {
        var path = call.replaceAll(".* ", "");
        if (path.startsWith("/q/")) {
            return Stream.of(mainUri, managementUri)
                    .anyMatch(server -> given(at(server)).get(path).statusCode() != 404);
        }
        return call.contains(" ")
                ? operations.contains(call)
                : paths.stream()
                        .anyMatch(
                                known -> known.startsWith(path) || path.matches(known.replaceAll("\\{\\w+}", "[^/]+")));
    }

    @Test
    void everyOperationIsDocumented() {
        var httpDocs = Document.all().stream()
                .filter(document -> document.hasFileName("http.md"))
                .toList();
        var calls = operations();
        calls.removeIf(call -> call.startsWith("HEAD ") && !call.matches("HEAD /(leader|follower)"));

        assertThat(documentedCalls(httpDocs).toList()).containsAll(calls);
    }

    private static Stream<String> documentedCalls(List<Document> documents) {
        return documents.stream()
                .flatMap(document -> document.inlineCode().stream())
                .map(CALL_PATTERN::matcher)
                .filter(call -> call.matches())
                .map(call -> (call.group(1) == null ? "" : call.group(1) + " ") + call.group(2));
    }

    /** Returns the operations in the OpenAPI document, in the form {@code GET /leader}. */
    private static Set<String> operations() {
        var paths = OpenApiDocument.read().getJsonObject("paths");
        var operations = new TreeSet<String>();
        paths.forEach(path -> ((JsonObject) path.getValue())
                .fieldNames()
                .forEach(method -> operations.add(method.toUpperCase(Locale.ROOT) + " " + path.getKey())));
        return operations;
    }
}
