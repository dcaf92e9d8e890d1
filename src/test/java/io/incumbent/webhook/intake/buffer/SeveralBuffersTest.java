package io.incumbent.webhook.intake.buffer;

import static io.incumbent.webhook.intake.buffer.AlertInstances.alert;
import static io.incumbent.webhook.intake.buffer.AlertInstances.send;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.incumbent.Extended;
import io.incumbent.election.wiring.FenceHold.Point;
import io.incumbent.stores.NeedsServers;
import io.incumbent.webhook.intake.IntakeResult;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests alerts and resends that are spread over the outage buffers of two instances. */
@NeedsServers
@Extended
class SeveralBuffersTest {
    @AutoClose
    private final AlertInstances group =
            new AlertInstances(Map.of("outage-buffer", "10m", "ordering-pointer", "/ticker"));

    @ParameterizedTest
    @CsvSource({"a, b, false", "b, a, false", "b, a, true"})
    void storesEachAlertOnceInOrderOfFirstArrival(String first, String second, boolean withEventId) {
        var actions = List.of("buy", "sell", "buy");
        // Each round sends all three alerts, and lists the instance that receives each of them.
        var rounds = List.of(
                List.of(group.a, group.b, group.a),
                List.of(group.b, group.b, group.a),
                List.of(group.a, group.a, group.b));
        group.beginOutage();
        for (var receivers : rounds) {
            for (int i = 0; i < actions.size(); i++) {
                send(receivers.get(i), alert(actions.get(i), withEventId ? "id" + i : ""));
            }
            group.advance(5);
        }

        var recoveredAt = group.leader.rows("SELECT now()").getFirst();
        group.recover(first);
        group.recover(second);

        assertThat(group.queue()).isEqualTo(actions);
        // Whether the second signal is marked depends on how soon the first was due; see CloseSignalsTest.
        assertThat(group.leader.rows("SELECT held FROM deliveries ORDER BY arrival"))
                .startsWith("f")
                .endsWith("t");
        assertThat(group.leader.rows("SELECT now() - received_at > '15 s' FROM signals"))
                .containsOnly("t");
        assertThat(group.leader.rows("SELECT due_at BETWEEN '%s'::timestamptz + '1 s' AND now() + '5 s' FROM deliveries"
                        .formatted(recoveredAt)))
                .as("the signals wait for the other buffers")
                .containsOnly("t");
    }

    @Test
    void doesNotMoveSignalWhoseDeliveryHasBegun() {
        group.beginOutage();
        send(group.b, "first");
        send(group.a, "second");
        group.recover("a");
        group.leader.execute("UPDATE deliveries SET status = 'FAILED', attempt = 1");
        send(group.a, "third");

        group.recover("b");

        assertThat(group.queue()).containsExactly("second", "first", "third");
    }

    @Test
    void stalledCommitKeepsLaterAlertsOfOtherInstancesBehindIt() throws Exception {
        var commit = group.leader.holdAt(Point.BEFORE_COMMIT);
        var _ = group.a.submit(alert("first", "1"));
        commit.awaitReached();
        var _ = group.a.submit(alert("second", "2"));
        assertThat(send(group.a, alert("third", "3"))).isEqualTo(new IntakeResult.Unavailable());
        var _ = group.b.submit(alert("fourth", "4"));
        await().until(() -> group.b.flusher.retainedBytes() > 0);

        commit.release();
        group.recover("a");
        group.recover("b");

        assertThat(group.queue()).containsExactly("first", "second", "third", "fourth");
    }
}
