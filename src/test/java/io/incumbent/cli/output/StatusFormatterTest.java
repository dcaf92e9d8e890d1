package io.incumbent.cli.output;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class StatusFormatterTest {

    private static final String TIMED_OUT = """
            {"hostname":"web-2","startedAt":"2026-01-02T03:02:00.5Z","millis":60000,"outcome":"timed_out",
             "exitCode":124}""";
    private static final String UNKNOWN = """
            {"hostname":"web-1","startedAt":"2026-01-02T03:01:00Z","millis":null,"outcome":"unknown",
             "exitCode":null}""";
    private static final String EXITED = """
            {"hostname":"web-0","startedAt":"2026-01-02T03:00:00Z","millis":180,"outcome":"exited","exitCode":0}""";

    private final ObjectMapper json = new ObjectMapper();

    @Test
    void summaryListsRecentRuns() throws Exception {
        var model = json.readTree("{\"title\":\"Idle\",\"runs\":[%s,%s,%s]}".formatted(TIMED_OUT, UNKNOWN, EXITED));

        assertThat(cells(StatusFormatter.summary(model)))
                .containsSequence(
                        "Recent runs:",
                        "HOST|STARTED|DURATION|OUTCOME|EXIT CODE",
                        "web-2|2026-01-02T03:02:00Z|1 min|timed out|124",
                        "web-1|2026-01-02T03:01:00Z|-|unknown|-",
                        "web-0|2026-01-02T03:00:00Z|180 ms|exited|0");
        assertThat(StatusFormatter.summary(json.readTree("{\"title\":\"No leader\",\"runs\":[]}")))
                .doesNotContain("Recent runs", "Work", "Recent failures");
    }

    @Test
    void runsShowKilledLeftovers() throws Exception {
        var run = EXITED.replace("}", ",\"leftoversKilled\":true}");

        assertThat(StatusFormatter.summary(json.readTree("{\"title\":\"Idle\",\"runs\":[%s]}".formatted(run))))
                .contains("exited (remaining processes killed)");
        assertThat(HistoryFormatter.runResult(json.readTree(run)))
                .isEqualTo("exit code 0 (remaining processes killed) on web-0");
    }

    @Test
    void signalDetailsShowTheTraceIdAndTheHeaders() {
        var signal = json.createObjectNode();
        assertThat(cells(SignalFormatter.details(signal, Optional.empty()))).contains("Trace ID:|-");

        signal.put("traceparent", "00-4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7-01");
        assertThat(cells(SignalFormatter.details(signal, Optional.empty())))
                .contains("Trace ID:|4bf92f3577b34da6a3ce929d0e0e4736");

        signal.putObject("headers").put("X-Event", "push");
        assertThat(cells(SignalFormatter.details(signal, Optional.empty()))).contains("X-Event|push");
    }

    @Test
    void historyShowsRunsAndIdleGaps() throws Exception {
        var page = json.readTree("""
                {"history":[
                 {"kind":"gap","term":3,"from":"2026-01-02T03:03:00Z","seconds":41,"cause":"exited","idle":true},
                 {"kind":"leadership","term":3,"instance":"c","whyLost":"exited","run":%s},
                 {"kind":"leadership","term":2,"instance":"b","whyLost":"expired","run":%s},
                 {"kind":"leadership","term":1,"instance":"a","whyLost":"exited","run":%s}]}
                """.formatted(TIMED_OUT, UNKNOWN, EXITED));

        assertThat(cells(HistoryFormatter.history(page)))
                .endsWith(
                        "3|(idle)|2026-01-02T03:03:00Z|41 s|exited|-",
                        "3|c|2026-01-02T03:02:00Z|1 min|exited|timed out (124) on web-2",
                        "2|b|2026-01-02T03:01:00Z|-|expired|unknown outcome on web-1",
                        "1|a|2026-01-02T03:00:00Z|180 ms|exited|exit code 0 on web-0");
    }

    @Test
    void summaryDescribesWorkWithoutControlCharacters() throws Exception {
        var model = json.readTree("""
                {"work":{"state":"stopped","failures":[
                 {"hostname":"web-0","instance":"a","failedAt":"2026-01-02T03:02:00.5Z","cause":"exited","exitCode":3},
                 {"hostname":"web\\b1","instance":"b","cause":"reported","exitCode":null}]}}
                """);

        var summary = StatusFormatter.summary(model);

        assertThat(cells(summary))
                .startsWith(
                        "Work: not running",
                        "",
                        "Recent failures:",
                        "HOST|FAILED|CAUSE|EXIT CODE|INSTANCE",
                        "web-0|2026-01-02T03:02:00Z|exited|3|a");
        assertThat(summary).contains("reported").doesNotContain("\b");
    }

    @Test
    void historyShowsOverrun() throws Exception {
        var page = json.readTree("{\"history\":[{\"lostDetail\":\"operator command 4\",\"workOverran\":true}]}");

        assertThat(HistoryFormatter.history(page)).contains("work did not stop in time; operator command 4");
    }

    private static Stream<String> cells(String text) {
        return text.lines().map(line -> line.replaceAll(" {2,}", "|"));
    }
}
