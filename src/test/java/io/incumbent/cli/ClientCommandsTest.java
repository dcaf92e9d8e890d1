package io.incumbent.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.incumbent.cli.output.HistoryFormatter;
import io.vertx.core.json.JsonObject;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the requests that commands send, and how they display the responses. */
class ClientCommandsTest {

    private static final String INSTANCES = """
            [{"instance":"web-1-0000000a","name":"web-1","role":"no_heartbeat","roleLabel":"No heartbeat"},
             {"instance":"web-1-0000000b","name":"web-1","stale":true,"candidacy":"draining"},
             {"instance":"web-1-1000000c","name":"web-1","role":"standby","roleLabel":"Standby","mayTakeOver":true},
             {"instance":"web-10-000000d0","name":"web-10","role":"leader","roleLabel":"Leader","leader":true}]""";
    private static final String LEADERSHIP = """
            {"instance":"web-1-1000000c","group":"shop","role":"follower","trustedForMillis":0,
             "leader":{"instance":"web-10-000000d0","term":7}}""";
    private static final String OUTAGE = """
            {"from":"2026-01-02T03:04:05.6Z","millis":9049,"ongoing":false,"description":"web-1 crashed"}""";
    private static final String MODEL = """
            {"group":"shop","state":"no_standby","title":"Leader: web-10","reason":"No standby.","action":"Start one.",
             "runbookUrl":"docs/runbooks.md#a",
             "leader":{"instance":"web-10-000000d0","term":7,"since":"2026-01-02T03:04:14Z"},
             "outage":%s,"instances":%s}""";
    private static final String UNAUTHENTICATED = """
            {"type":"tag:incumbent.io,2026:problem/unauthenticated","detail":"Send the header."}""";

    @AutoClose
    private final StubApi api = new StubApi();

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            step-down --for 10m --term 7       | POST /leadership/step-down {"term":7,"forSeconds":600}
            step-down --term 1000000000005     | POST /leadership/step-down {"term":1000000000005}
            step-down --for=1500ms             | POST /leadership/step-down {"forSeconds":2}
            pause --reason @pom.xml            | POST /leadership/pause {"reason":"@pom.xml"}
            signals --status dead --source a   | GET /signals?limit=20&status=DEAD&source=a
            signals --limit 5 --cursor c       | GET /signals?limit=5&cursor=c
            history --limit=5 --reason expired | GET /leadership/history?limit=5&reason=expired
            history --instance web-10          | GET /leadership/history?limit=20&instance=web-10-000000d0
            history --instance old-0123abcd    | GET /leadership/history?limit=20&instance=old-0123abcd
            history --to 2026-01-02T03:04+01:00 | GET /leadership/history?limit=20&to=2026-01-02T02%3A04%3A00Z
            instances --stale-after 1m         | GET /instances?stale-after=60000ms
            transfer web-1                     | POST /leadership/transfer {"to":"web-1-1000000c"}
            transfer web-1-                    | POST /leadership/transfer {"to":"web-1-1000000c"}
            cordon web-10-0                    | POST /instances/web-10-000000d0/cordon {}
            uncordon web-1-0000000a            | POST /instances/web-1-0000000a/uncordon {}
            """)
    void translatesOptionsToRequest(String line, String request) {
        api.respond("/instances", INSTANCES).respond(request.split("[ ?]", -1)[1], "{}");

        assertThat(api.run(line).exitCode()).isZero();
        assertThat(api.requests()).last().isEqualTo(request);
    }

    @ParameterizedTest
    @CsvSource({"web, matches more than one instance", "db, There is no instance"})
    void listsCandidatesInsteadOfGuessing(String name, String message) {
        var result = api.respond("/instances", INSTANCES).run("transfer " + name);

        assertThat(result.exitCode()).isEqualTo(1);
        assertThat(result.err()).contains(message, "one of: web-1-1000000c (standby), web-10-000000d0 (leader)");
        assertThat(api.requests()).containsExactly("GET /leadership", "GET /instances");
    }

    @Test
    void cordonSaysWhatHappened() {
        api.respond("/instances", INSTANCES)
                .respond("/instances/web-10-000000d0/cordon", "{\"leader\":\"web-10-000000d0\"}");

        assertThat(api.run("cordon web-10").out())
                .startsWith("Group: shop\nInstance web-10-000000d0 cordoned. It remains the leader");
    }

    @Test
    void instancesShowsThatLeaderIsCordoned() {
        api.respond("/instances", """
                [{"instance":"a","leader":true,"roleLabel":"Leader","candidacy":"cordoned"}]""");

        assertThat(api.run("instances").out()).contains("leader, cordoned");
    }

    @Test
    void instancesShowsPriorityAfterReleasedColumns() {
        api.respond("/instances", """
                [{"instance":"a","roleLabel":"Backoff after failed health checks","version":"2","priority":-5},
                 {"instance":"b","roleLabel":"Standby","mayTakeOver":true,"version":"1","priority":0}]""");

        assertThat(api.run("instances").out().lines().map(line -> line.replaceAll(" {2,}", "|")))
                .containsExactly(
                        "INSTANCE|ROLE|LAST HEARTBEAT|CAN TAKE OVER|VERSION|PRIORITY",
                        "a|backoff after failed health checks|0 s ago|no|2|-5",
                        "b|standby|0 s ago|yes|1|0");
    }

    @Test
    void statusDisplaysModel() {
        api.respond("/leadership", LEADERSHIP).respond("/status", MODEL.formatted(OUTAGE, INSTANCES));

        var result = api.run("status");

        assertThat(result.exitCode()).isZero();
        assertThat(result.out().lines())
                .startsWith(
                        "Leader: web-10",
                        "No standby.",
                        "Action: Start one.",
                        "Runbook: docs/runbooks.md#a",
                        "Group: shop",
                        "Term: 7, since 2026-01-02T03:04:14Z",
                        "Last outage: 9.0 s, from 2026-01-02T03:04:05Z (web-1 crashed)");
        assertThat(result.out()).containsPattern("web-1-0000000a +no heartbeat +0 s ago +no");
    }

    @ParameterizedTest
    @CsvSource({"--json", "-o json", "-ojson", "--output=JSON"})
    void statusJsonAddsModelToReleasedFields(String option) {
        var model = MODEL.formatted(OUTAGE, INSTANCES);
        api.respond("/leadership", LEADERSHIP).respond("/status", model);

        assertThat(new JsonObject(api.run("status " + option).out()))
                .isEqualTo(new JsonObject(LEADERSHIP).put("status", new JsonObject(model)));
    }

    @Test
    void statusExitCodeAgreesWithModel() {
        api.respond("/leadership", LEADERSHIP)
                .respond("/status", "{\"state\":\"no_leader\",\"title\":\"No leader\",\"leader\":null}");

        assertThat(api.run("status").exitCode()).isEqualTo(2);
    }

    @ParameterizedTest
    @CsvSource({"401", "403"})
    void statusWorksWithoutToken(int status) {
        var result = api.respond("/leadership", LEADERSHIP)
                .respond("/status", status, "{}")
                .run("status");

        assertThat(result.exitCode()).isZero();
        assertThat(result.out())
                .startsWith("Group: shop\n")
                .containsPattern("web-1-1000000c +standby +web-10-000000d0 +7");
    }

    @Test
    void statusExplainsErrorResponse() {
        var result = api.respond("/leadership", 401, UNAUTHENTICATED).run("status");

        assertThat(result.exitCode()).isEqualTo(3);
        assertThat(result.err()).contains("did not report its group (HTTP 401)");
    }

    @Test
    void explainsMissingToken() {
        var result = api.respond("/queue", 401, UNAUTHENTICATED).run("queue");

        assertThat(result.exitCode()).isEqualTo(1);
        assertThat(result.err()).contains("requires a token (HTTP 401)", "--token-file");
    }

    @Test
    void historyShowsWholeOutage() {
        api.respond("/leadership/history", """
                {"history":[{"kind":"gap","seconds":0.004,"outage":%s}],"next":"7"}""".formatted(OUTAGE));

        var result = api.run("history");

        assertThat(result.out()).containsPattern("\\(no leader\\) +2026-01-02T03:04:05Z +9.0 s .* web-1 crashed");
        assertThat(result.err()).contains("--cursor 7");
    }

    /** The expected values match JavaScript's toFixed, which rounds the binary value. */
    @ParameterizedTest
    @CsvSource({"0, 0.01 s", "35, 0.04 s", "999, 1.00 s", "1450, 1.4 s", "1250, 1.3 s", "61900, 1 min 1 s"})
    void formatsOutageLikeWebUi(long millis, String text) {
        assertThat(HistoryFormatter.outageDuration(millis)).isEqualTo(text);
    }

    @ParameterizedTest
    @CsvSource({"COMPLETED, was already completed. It is queued and will be delivered again.", "DEAD, queued for"})
    void retrySaysWhetherSignalIsDeliveredAgain(String status, String message) {
        api.respond("/signals/1", "{\"status\":\"" + status + "\"}").respond("/signals/1/retry", "{}");

        assertThat(api.run("retry 1").out()).startsWith("Group: shop\nSignal 1 " + message);
    }

    @Test
    void bulkRetryFollowsTheCursorAndReportsWhatItLeft() {
        api.respond("/signals/retry", "{\"total\":1000,\"next\":\"a\"}").respond("/signals/retry", """
                {"total": 1002, "left": [{"count": 2, "reason": "already queued"}]}""");

        var result = api.run("retry --status dead --source a --error 503 --received-after 2h --reason fixed");

        assertThat(result.out())
                .contains("1002 signals queued for delivery.", "2 signals left unchanged: 2 already queued.");
        assertThat(api.requests().getLast())
                .contains("\"status\":\"DEAD\"", "\"source\":\"a\"", "\"error\":\"503\"", "\"receivedAfter\":\"2")
                .contains("\"cursor\":\"a\"", "\"reason\":\"fixed\"");
    }

    @Test
    void showsOneSignalWithoutTerminalEscapes() {
        api.respond("/signals/1", """
                {"id":"1","status":"DEAD","attempts":[{"attempt":1,"outcome":"dead","detail":"500"}],
                 "body":{}}""").respond("/signals/1/body", "{\"a\":\"\u009b2J\",\"a\":100.00}");

        assertThat(api.run("signals 1").out())
                .containsPattern("Status: +DEAD")
                .containsPattern("dead +500")
                .contains("{\"a\":\"", "\"a\":100.00}")
                .doesNotContain("\u009b");
    }

    @Test
    void showsQueueSummary() {
        api.respond("/queue", "{\"queued\":12,\"processing\":3,\"failed\":2,\"dead\":1,\"oldestDueSeconds\":2.5}");

        assertThat(api.run("queue").out()).containsPattern("12 +3 +2 +1 .*2.5 s");
    }

    @ParameterizedTest
    @CsvSource(
            quoteCharacter = '"',
            value = {"GET /instances says why.", "Run 'incumbent instances' (GET /instances)."})
    void errorPointsToCommandInsteadOfRoute(String detail) {
        var result = api.respond("/leadership/step-down", 409, "{\"detail\":\"" + detail + "\"}")
                .run("step-down");

        assertThat(result.exitCode()).isEqualTo(1);
        assertThat(result.err()).contains("'incumbent instances'").doesNotContain("GET");
    }

    @Test
    void neverSendsPlainHttpWhenCaFileIsSpecified() {
        assertThat(api.run("pause --ca-file missing.pem").exitCode()).isEqualTo(1);
        assertThat(api.requests()).isEmpty();
    }
}
