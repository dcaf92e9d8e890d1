package io.incumbent.cli;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests {@code runs}, {@code logs} and {@code jobs} against a stub of the HTTP API. */
class JobCommandLinesTest {

    private static final String FAILED = """
            {"id":7,"group":"shop","job":"backup","dueAt":"2026-01-02T03:00:00Z","result":"failed","hostname":"web-1",
             "startedAt":"2026-01-02T03:00:00.01Z","endedAt":"2026-01-02T03:00:02Z","millis":2000,"exitCode":3}""";
    private static final String MISSED = """
            {"id":8,"group":"shop","job":"backup","dueAt":"2026-01-02T04:00:00Z","result":"missed",
             "detail":"there was no leader"}""";

    @AutoClose
    private final StubApi api = new StubApi();

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            runs a --result UNSUCCESSFUL --limit 5 | GET /runs?limit=5&result=unsuccessful&job=a
            jobs                                   | GET /jobs
            jobs run a                             | POST /jobs/a/run {}
            jobs suspend a --for 2h --reason r     | POST /jobs/a/suspend {"reason":"r","forSeconds":7200}
            jobs resume a --reason r               | POST /jobs/a/resume {"reason":"r"}
            """)
    void translatesOptionsToRequest(String line, String request) {
        api.respond(request.split("[ ?]", -1)[1], "{}");

        assertThat(api.run(line).exitCode()).isZero();
        assertThat(api.requests()).last().isEqualTo(request);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            jobs backup         | incumbent runs JOB
            jobs run            | Specify the name
            jobs suspend a      | --reason
            jobs run a --for 1h | --for cannot be combined
            jobs --reason r     | --reason cannot be combined
            """)
    void rejectsCommandLineBeforeAnyRequest(String line, String message) {
        var result = api.run(line);

        assertThat(result.exitCode()).isEqualTo(64);
        assertThat(result.err()).contains(message);
        assertThat(api.requests()).isEmpty();
    }

    @Test
    void listsRunsWithExitCodeOrCause() {
        api.respond("/runs", "{\"runs\":[%s,%s],\"next\":\"1-7\"}".formatted(MISSED, FAILED));

        var result = api.run("runs");

        assertThat(result.out()).isEqualTo("""
                ID  JOB     DUE                   HOST   DURATION  RESULT
                8   backup  2026-01-02T04:00:00Z  -      -         missed: there was no leader
                7   backup  2026-01-02T03:00:00Z  web-1  2 s       failed (exit code 3)
                """);
        assertThat(result.err()).startsWith("Group: shop\n").contains("--cursor 1-7");
    }

    @Test
    void listsJobsWithGroupIfThereAreSeveral() {
        api.respond("/jobs", """
                {"jobs":[{"group":"a","name":"x","schedule":"@daily UTC","failed":true,"overdue":true},
                         {"group":"b","name":"y","schedule":"@daily UTC","suspension":{"reason":"audit"}}]}""");

        assertThat(api.run("jobs").out()).isEqualTo("""
                JOB  GROUP  SCHEDULE    NEXT RUN  LAST RUN  STATE
                x    a      @daily UTC  -         -         failed, overdue
                y    b      @daily UTC  -         -         suspended: audit
                """);
    }

    @Test
    void explainsWhyJobIsStillFailedAfterASuccess() {
        api.respond("/jobs", """
                {"jobs":[{"failed":true,"lastRun":{"result":"succeeded","dueAt":"2026-01-02T03:00:00Z"}}]}""");

        assertThat(api.run("jobs").out()).contains("failed: a recent run was missed or interrupted");
    }

    @Test
    void logsOfJobSkipsRunsThatDidNotStart() {
        api.respond("/runs", "{\"runs\":[%s],\"next\":\"1-8\"}".formatted(MISSED))
                .respond("/runs", "{\"runs\":[%s]}".formatted(FAILED))
                .respond("/runs/7/output", "{\"run\":%s,\"output\":\"full\\n\",\"omittedBytes\":9}".formatted(FAILED));

        var result = api.run("logs backup");

        assertThat(result.exitCode()).isZero();
        assertThat(result.out()).isEqualTo("full\n");
        assertThat(result.err())
                .startsWith("Run 7 of backup in group shop, due 2026-01-02T03:00:00Z, on web-1, 2 s: failed (exit")
                .contains("first 9 bytes");
        assertThat(api.requests()).contains("GET /runs?cursor=1-8&job=backup&limit=500");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            "id":7,"result":"skipped"                                 | did not start
            "id":7,"result":"pending"                                 | waiting for the leader
            "id":7,"result":"queued"                                  | a schedule has no output
            "id":7,"result":"running","startedAt":"t"                 | stored when the run ends
            "id":7,"result":"unknown","startedAt":"t"                 | the leader was lost
            "id":7,"result":"failed","startedAt":"t","endedAt":"t"    | no output was stored
            "id":7,"result":"failed","startedAt":"t","hasOutput":true | no longer stored
            """)
    void logsExplainsMissingOutput(String run, String reason) {
        var result = api.respond("/runs/7/output", "{\"run\":{%s},\"output\":null}".formatted(run))
                .run("logs 7");

        assertThat(result.exitCode()).isEqualTo(1);
        assertThat(result.out()).isEmpty();
        assertThat(result.err()).contains(reason);
    }

    @Test
    void logsExplainsThatOnceJobStoresNoOutput() {
        api.respond("/runs", "{\"runs\":[%s]}".formatted(FAILED.replace("\"id\":7", "\"id\":null")));

        assertThat(api.run("logs backup").err()).contains("'incumbent run --once' stores no output");
    }
}
