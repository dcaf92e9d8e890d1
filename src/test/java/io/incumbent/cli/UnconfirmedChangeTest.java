package io.incumbent.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.incumbent.cli.syntax.ExitCode;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A command fails only if its change was not made. Otherwise, a script that repeats it could make the change twice. */
class UnconfirmedChangeTest {

    @ParameterizedTest
    @CsvSource({
        "step-down, /leadership/step-down",
        "pause, /leadership/pause",
        "queue pause, /queue/pause",
        "retry 1, /signals/1/retry"
    })
    void lostResponseIsNoFailureAndIsNotRepeated(String line, String path) {
        try (var api = new StubApi().respond(path, StubApi.NO_RESPONSE, "")) {
            assertThat(api.run(line).exitCode()).isEqualTo(ExitCode.IN_PROGRESS);
            assertThat(api.requests())
                    .filteredOn(request -> request.startsWith("POST"))
                    .hasSize(1);
        }
    }

    @ParameterizedTest
    @CsvSource({"200, 0", "202, 4"})
    void warningAboutWorkIsPrintedButIsNoFailure(int status, int exitCode) {
        try (var api = new StubApi().respond("/leadership/step-down", status, "{\"warning\":\"Slow work.\"}")) {
            var result = api.run("step-down");

            assertThat(result.exitCode()).isEqualTo(exitCode);
            assertThat(result.err()).contains("Slow work.");
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            4 | 504 | Gateway Timeout
            4 | 200 | {"leader":
            4 | 503 | {"type": "tag:incumbent.io,2026:problem/ledger-unavailable", "reason": "outcome_unknown"}
            1 | 503 | {"type": "tag:incumbent.io,2026:problem/ledger-unavailable"}
            1 | 409 | {"type": "tag:incumbent.io,2026:problem/cannot-lead"}
            """)
    void failsOnlyIfTheInstanceRejectedTheChange(int exitCode, int status, String body) {
        try (var api = new StubApi().respond("/leadership/step-down", status, body)) {
            assertThat(api.run("step-down").exitCode()).isEqualTo(exitCode);
        }
    }

    @Test
    void noticeGoesToStandardErrorAndLeavesJsonIntact() {
        var response = "{\"notice\":\"Not suspended.\"}";
        try (var api = new StubApi().respond("/leadership/pause", 200, response)) {
            var result = api.run("pause -o json");

            assertThat(result.exitCode()).isZero();
            assertThat(result.err()).contains("Not suspended.");
            assertThat(result.out()).isEqualToIgnoringWhitespace(response);
        }
    }
}
