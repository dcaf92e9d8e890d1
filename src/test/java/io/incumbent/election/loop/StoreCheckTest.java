package io.incumbent.election.loop;

import static org.assertj.core.api.Assertions.assertThat;

import io.incumbent.election.eligibility.Candidacy;
import io.incumbent.election.eligibility.Eligibility;
import io.incumbent.election.protocol.SampleRoles;
import io.incumbent.election.store.StoreCalls.Store;
import io.incumbent.election.store.StoreCalls.Target;
import io.incumbent.election.store.StoreError;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

class StoreCheckTest {
    private static final Duration RENEW_INTERVAL = SampleRoles.TIMING.renewInterval();

    private final Eligibility eligibility = new Eligibility(() -> 0, _ -> {}, true);
    private final Deque<Runnable> pendingFailures = new ArrayDeque<>();
    private final StoreCheck check =
            new StoreCheck(Target.TERM, Store.POSTGRES, this::attempt, SampleRoles.TIMING, eligibility, 0);

    private boolean failing;
    private boolean hanging;
    private long now;

    @Test
    void reportsThirdFailureInARowUntilNextSuccess() {
        failing = true;
        runChecks(2);
        failing = false;
        runChecks(1);
        failing = true;
        runChecks(2);
        assertThat(eligibility.current().storeError()).isEmpty();

        runChecks(1);
        assertThat(eligibility.current().storeError()).contains(new StoreError("postgres", "timeout"));
        assertThat(eligibility.current().code()).as("the instance still bids").isEqualTo(Candidacy.STANDING);

        failing = false;
        runChecks(1);
        assertThat(eligibility.current().storeError()).isEmpty();
    }

    @Test
    void retriesEveryRenewIntervalOnlyAfterFailure() {
        runChecks(1);
        assertThat(check.dueAt().remaining(now)).isEqualTo(RENEW_INTERVAL.multipliedBy(10));

        failing = true;
        runChecks(1);
        assertThat(check.dueAt().remaining(now)).isEqualTo(RENEW_INTERVAL);
    }

    @Test
    void runsOneCheckAtATime() {
        hanging = true;
        runChecks(3);
        assertThat(pendingFailures).hasSize(1);

        pendingFailures.remove().run();
        runChecks(1);
        assertThat(pendingFailures).hasSize(1);
    }

    @Test
    void leaderIsNotCheckedAndForgetsItsError() {
        failing = true;
        runChecks(3);

        check.run(SampleRoles.LEADER, now);

        assertThat(eligibility.current().storeError()).isEmpty();
    }

    private void runChecks(int count) {
        for (int i = 0; i < count; i++) {
            now = check.dueAt().nanos();
            check.run(SampleRoles.BIDDING, now);
        }
    }

    private void attempt(Consumer<Optional<String>> callback) {
        if (hanging) {
            pendingFailures.add(() -> callback.accept(Optional.of("timeout")));
        } else {
            callback.accept(failing ? Optional.of("timeout") : Optional.empty());
        }
    }
}
