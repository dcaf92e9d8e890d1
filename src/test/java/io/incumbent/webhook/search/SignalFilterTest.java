package io.incumbent.webhook.search;

import static io.incumbent.webhook.operations.QueueClient.filter;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class SignalFilterTest {

    /** The description names a replay, so another spelling must not make an interrupted one start over. */
    @Test
    void descriptionDoesNotDependOnTheSpellingOfTheCriteria() {
        var description = filter(
                        "where=/a=1", "where=/b=2", "header=X-Event=paid", "receivedAfter=2026-01-02T03:00:00Z")
                .describe();

        assertThat(filter("receivedAfter=2026-01-02T04:00:00+01:00", "header=x-event=paid", "where=/b=2", "where=/a=1")
                        .describe())
                .isEqualTo(description);
        assertThat(filter("where=/a=2", "where=/b=1", "header=X-Event=paid", "receivedAfter=2026-01-02T03:00:00Z")
                        .describe())
                .isNotEqualTo(description);
    }
}
