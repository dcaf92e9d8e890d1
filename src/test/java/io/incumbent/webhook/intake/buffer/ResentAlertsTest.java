package io.incumbent.webhook.intake.buffer;

import static io.incumbent.webhook.intake.buffer.AlertInstances.alert;
import static io.incumbent.webhook.intake.buffer.AlertInstances.send;
import static org.assertj.core.api.Assertions.assertThat;

import io.incumbent.stores.NeedsServers;
import io.incumbent.webhook.intake.IntakeResult.Accepted;
import io.incumbent.webhook.intake.IntakeResult.Duplicate;
import io.incumbent.webhook.intake.IntakeResult.Unavailable;
import io.incumbent.webhook.intake.pipeline.IntakeFixture;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the recognition of resends on a schedule, without the outage buffer. */
@NeedsServers
class ResentAlertsTest {
    @AutoClose
    private final AlertInstances group = new AlertInstances(Map.of("outage-buffer", "0s"));

    /** After 15 seconds, two resends have failed without being stored. */
    @ParameterizedTest
    @ValueSource(ints = {5, 15})
    void unknownCommitAccountsForOneResendOnAnotherInstance(int seconds) {
        group.leader.loseNextCommitResponse();
        assertThat(send(group.a, "buy")).isEqualTo(new Unavailable());
        group.advance(seconds);

        assertThat(send(group.b, "buy"))
                .isInstanceOfSatisfying(
                        Duplicate.class,
                        duplicate -> assertThat(group.leader.rows("SELECT id FROM signals"))
                                .containsExactly(duplicate.id().toString()));
        group.advance(5);
        assertThat(send(group.b, "buy")).isInstanceOf(Accepted.class);
    }

    @Test
    void successThatWasNeverSentAccountsForResend() {
        group.a.submit(alert("buy", "")).toCompletableFuture().join();
        group.advance(5);

        assertThat(send(group.b, "buy")).isInstanceOf(Duplicate.class);
    }

    @Test
    void resendIsStoredIfTheOriginalWasNot() {
        group.beginOutage();
        assertThat(send(group.a, "buy")).isEqualTo(new Unavailable());
        group.recover("a");
        group.advance(5);

        assertThat(send(group.a, "buy")).isInstanceOf(Accepted.class);
    }

    @Test
    void identicalAlertsStaySeparateAlthoughConfirmationsAreLate() {
        group.rejectConfirmations("a");
        send(group.a, "buy");
        group.advance(5);
        send(group.a, "buy");
        assertThat(group.queue()).hasSize(2);

        group.recover("a");
        group.advance(5);
        assertThat(send(group.b, "buy")).isInstanceOf(Accepted.class);
    }

    @Test
    void requestIdIdentifiesCopiesOfTheSameBody() {
        send(group.a, alert("buy", "", "1"));
        send(group.b, alert("buy", "", "1"));
        send(group.b, alert("sell", "", "1"));
        send(group.b, alert("buy", "", "2"));
        group.advance(60);
        send(group.a, alert("buy", "", "2")); // This instance was paused.

        assertThat(group.queue()).containsExactly("buy", "sell", "buy");
    }

    @Test
    void requestIdWithPlaceholderCountsAsMissing() {
        var actions = List.of("buy", "sell", "buy", "sell");
        actions.forEach(action -> send(group.a, alert(action, "", "$request_id")));

        assertThat(group.queue()).isEqualTo(actions);
    }

    @Test
    void requestIdAlsoCoversOtherSenders() {
        var instance = IntakeFixture.of(group.leader, Map.of());

        assertThat(send(instance, alert("on", "", "1"))).isInstanceOf(Accepted.class);
        assertThat(send(instance, alert("on", "", "1"))).isInstanceOf(Duplicate.class);
        assertThat(send(instance, alert("on", "", "2"))).isInstanceOf(Accepted.class);
    }

    @Test
    void eventIdWithPlaceholderCountsAsMissing() {
        var actions = List.of("buy", "sell", "buy", "sell");
        actions.forEach(action -> send(group.a, alert(action, "X-{{timenow}}")));

        assertThat(group.queue()).isEqualTo(actions);
    }
}
