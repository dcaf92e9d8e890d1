package io.incumbent.webhook.operations;

import static io.incumbent.webhook.operations.SignalChange.REPLAY;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class OperationNameTest {

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            where=/a=1 where=/b=2               | where=/b=2 where=/a=1                                | true
            where=/a=1                          | where=/a=1 where=/a=1                                | true
            header=X-Event=paid                 | header=x-event:paid                                  | true
            receivedAfter=2026-01-02T03:00:00Z  | receivedAfter=2026-01-02T04:00:00+01:00              | true
            completedAfter=2026-01-02T03:00:00Z | completedAfter=2026-01-02T03:00:00Z status=COMPLETED | true
            where=/a=1 where=/b=2               | where=/a=2 where=/b=1                                | false
            source=shop                         | source=mail                                          | false
            status=DEAD                         | status=FAILED                                        | false
            """)
    void dependsOnWhatTheFilterSelectsAndNotOnItsSpelling(String first, String second, boolean same) {
        for (var name : new String[] {null, "the last hour"}) {
            assertThat(nameOf(first, name).equals(nameOf(second, name))).isEqualTo(same);
        }
    }

    @ParameterizedTest
    @CsvSource({"the last hour, true", ", false"})
    void timesMayDifferOnlyIfTheCallerGivesAName(String name, boolean same) {
        var first = nameOf("receivedAfter=2026-01-02T03:00:00Z", name);

        assertThat(first.equals(nameOf("receivedAfter=2026-01-02T03:00:09Z", name)))
                .isEqualTo(same);
    }

    private static OperationName nameOf(String criteria, String name) {
        var request = new BulkRequest(
                REPLAY,
                QueueClient.filter(criteria.split(" ", 0)),
                false,
                Optional.empty(),
                Optional.ofNullable(name),
                Optional.empty(),
                Long.MAX_VALUE,
                QueueClient.COMMAND,
                "tester");
        return OperationName.of(request).orElseThrow();
    }
}
