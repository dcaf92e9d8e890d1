package io.incumbent.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.incumbent.webhook.operations.BatchCursor;
import java.io.ByteArrayInputStream;
import java.util.UUID;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@Isolated // Replaces the standard input.
class QueueCommandsTest {

    private static final String LEADERSHIP = """
                {"group": "shop", "role": "follower", "trustedForMillis": 0, "asOf": "2026-01-02T03:04:05Z"}""";

    @AutoClose
    private final StubApi api = new StubApi();

    @BeforeEach
    void respond() {
        api.respond("/leadership", 200, LEADERSHIP);
        api.respond("/queue/delete", 200, """
                {"total": 3, "pending": {"DEAD": 3}, "left": [], "confirmation": "yes", "sample": [{"key": "k-1"}]}""");
    }

    @ParameterizedTest
    @CsvSource({"y, 0, 2", "no, 1, 1", "'', 1, 1"})
    void bulkDeleteShowsTheCountAndAsksFirst(String answer, int exitCode, int requests) {
        var original = System.in;
        System.setIn(new ByteArrayInputStream(answer.getBytes(UTF_8)));
        try {
            var result = run("queue delete --status dead");

            assertThat(result.err()).contains("k-1", "... and 2 more", "Permanently delete 3 signals (3 DEAD)?");
            assertThat(result.exitCode()).isEqualTo(exitCode);
            assertThat(api.requests())
                    .filteredOn(request -> request.contains("/queue/delete"))
                    .hasSize(requests);
        } finally {
            System.setIn(original);
        }
    }

    @Test
    void repeatedCommandHasTheSameNameAlthoughItsRelativeTimeMoves() {
        api.respond("/queue/replay", 200, "{}");

        run("retry --status completed --received-after 1h");
        run("retry --received-after 60m");
        run("retry --status completed --completed-after 1h");

        var names = api.requests().stream()
                .filter(request -> request.startsWith("POST"))
                .map(request -> request.replaceAll(".*\"name\":\"([^\"]+).*", "$1"))
                .toList();
        assertThat(names.getFirst()).isEqualTo(names.get(1)).isNotEqualTo(names.getLast());
    }

    @Test
    void commandWithoutARelativeTimeIsNamedByItsFilterLikeThatOfAnyClient() {
        run("retry --received-after 2026-01-02T03:04:05Z");

        assertThat(api.requests()).last().asString().contains("receivedAfter").doesNotContain("name");
    }

    @Test
    void relativeTimeReachesNoFurtherBackThan1970() {
        run("retry --status dead --received-after 999999d");

        assertThat(api.requests()).last().asString().contains("\"receivedAfter\":\"1970-01-01T00:00:00Z\"");
    }

    @Test
    void bulkDeleteIsLimitedToWhatWasConfirmed() {
        var original = System.in;
        System.setIn(new ByteArrayInputStream("y\n".getBytes(UTF_8)));
        try {
            run("queue delete --status dead --exact-error 500");

            assertThat(api.requests())
                    .last()
                    .asString()
                    .contains("\"exactError\":\"500\"", "\"cursor\":\"yes\"")
                    .doesNotContain("dryRun");
        } finally {
            System.setIn(original);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"1", "--key k", "--where /a=1 --yes"})
    void dryRunChangesNothing(String selection) {
        api.respond("/signals", 200, "{\"signals\": [{\"id\": \"1\"}]}");

        var result = run("queue delete --dry-run " + selection);

        assertThat(result.out()).contains("Would delete 3 signals (3 DEAD).", "k-1");
        assertThat(api.requests())
                .filteredOn(request -> request.startsWith("POST"))
                .singleElement()
                .asString()
                .contains("\"dryRun\":true");
    }

    @Test
    void listAndCountFollowTheCursorOfASlowSearch() {
        api.respond("/signals", "{\"signals\": [], \"next\": \"a\"}")
                .respond("/signals", "{\"signals\": [{\"eventType\": \"push\"}], \"next\": null}")
                .respond("/queue/count", "{\"count\": 1, \"statuses\": {\"DEAD\": 1}, \"next\": \"a\"}")
                .respond("/queue/count", "{\"count\": 2, \"statuses\": {\"DEAD\": 2}}");

        assertThat(run("signals --where /a=1 --where /b=2").out()).contains("push");
        assertThat(api.requests()).contains("GET /signals?limit=20&where=%2Fa%3D1&where=%2Fb%3D2&cursor=a");
        assertThat(run("signals --count").out()).contains("3 signals (3 DEAD).");
    }

    @Test
    void replayRepeatsTheRequestWhoseResponseWasLost() {
        api.respond("/queue/replay", "{\"count\": 2, \"total\": 2, \"next\": \"1.a\"}")
                .respond("/queue/replay", 502, "Bad Gateway")
                .respond("/queue/replay", "{\"count\": 0, \"total\": 3, \"next\": null}");

        var result = run("retry --status completed --received-after 1h");

        assertThat(result.out()).contains("3 signals queued");
        assertThat(api.requests())
                .filteredOn(request -> request.contains("\"1.a\""))
                .hasSize(2);
    }

    @Test
    void commandThatFailsWhileSelectingDoesNotPromiseToContinue() {
        api.respond("/queue/replay", "{\"total\": 0, \"next\": \"a\"}").respond("/queue/replay", 400, "{}");

        assertThat(run("retry --status completed --received-after 1h").err())
                .contains("If nothing was changed, it starts over");
    }

    @Test
    void reportsThatTheContinuedReplayHadNothingLeftToDo() {
        api.respond("/queue/replay", "{\"total\": 0, \"next\": null, \"continuedFrom\": \"2026-01-02T03:04:05Z\"}");

        assertThat(run("retry --status completed --received-after 1h").err())
                .contains("Repeating the command starts a new one.");
    }

    @Test
    void replaySucceedsIfOnlyItsFinalRequestKeepsFailing() {
        var last = new BatchCursor(UUID.randomUUID(), true).format();
        api.respond("/queue/replay", "{\"count\": 2, \"next\": \"" + last + "\"}")
                .respond("/queue/replay", 502, "Bad Gateway");

        var result = run("retry --status completed --received-after 1h");

        assertThat(result.exitCode()).isZero();
        assertThat(result.err()).contains("Do not repeat");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "queue pause",
                "queue resume",
                "queue delete --status dead --yes",
                "queue delete --key k",
                "signals",
                "retry --status dead",
                "retry --status completed --received-after 1h"
            })
    void warnsAboutUnknownSource(String line) {
        api.respond("/queue", "{\"sources\": [\"default\", \"shop\"]}");

        assertThat(run(line + " --source Shop").err()).contains("Unknown source 'Shop'", "default, shop");
        assertThat(run(line + " --source shop").err()).doesNotContain("Unknown source");
    }

    @Test
    void yesSkipsTheQuestion() {
        var result = run("queue delete --status dead --yes");

        assertThat(result.out()).contains("3 signals deleted.");
        assertThat(result.err()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            []                         | No signal has the key 'k'
            [{"id": "1"}]              | Signal 1 queued
            [{"id": "1"}, {"id": "2"}] | Several signals have the key 'k'
            """)
    void retriesByKeyOnlyIfItIsUnique(String signals, String message) {
        api.respond("/signals", 200, "{\"signals\": " + signals + "}");
        api.respond("/signals/1/retry", 200, "{}");

        var result = run("retry --key k");

        assertThat(result.out() + result.err()).contains(message);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            retry --key k --dry-run         | Several signals have the key 'k'
            retry 1 --status dead           | Signal 1 does not exist, or does not match
            retry 1 --status dead --dry-run | Signal 1 does not exist, or does not match
            """)
    void failsUnlessItFindsTheSignalThatItNames(String line, String message) {
        api.respond("/signals", 200, "{\"signals\": [{}, {}]}");
        api.respond("/signals/retry", 200, "{\"total\": 0}");

        var result = run(line);

        assertThat(result.exitCode()).isEqualTo(1);
        assertThat(result.err()).contains(message);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            queue pause shop                   | use --source
            queue pause --key k                | cannot be combined
            queue purge                        | Unknown action
            queue delete --source shop         | or --status
            queue pause --dry-run              | cannot be combined
            retry --where type=x               | a JSON pointer and a value
            retry --status dead --completed-after 1h | cannot be combined
            retry --status completed           | requires the start of a time range
            retry --status completed --received-after 1h --received-before 2h | must be earlier
            """)
    void rejectsAmbiguousCommandLine(String line, String message) {
        var result = run(line);

        assertThat(result.exitCode()).isEqualTo(64);
        assertThat(result.err()).contains(message);
        assertThat(api.requests()).noneMatch(request -> request.contains("POST"));
    }

    private TestCli.Result run(String line) {
        return TestCli.capture((line + " --url 127.0.0.1:" + api.port()).split(" "));
    }
}
