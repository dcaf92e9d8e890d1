package io.incumbent.api.operator;

import static org.assertj.core.api.Assertions.assertThat;

import io.incumbent.election.FencedTestLeadership;
import io.incumbent.election.OperatorAction;
import io.incumbent.election.postgres.LeadershipStoreFixture;
import io.incumbent.stores.NeedsServers;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests which operator commands report that they do not affect the next run of a job. */
@NeedsServers
class JobNoticeTest {

    private final FencedTestLeadership instance = FencedTestLeadership.at(LeadershipStoreFixture.create().url, "a");

    @BeforeEach
    void startRun() {
        instance.acquireLeadership();
        instance.execute("UPDATE leadership SET expires_at = now() + interval '1 h'", """
                UPDATE leadership_history
                   SET run_started_at = now(), run_invoked = tstzrange(now(), now(), '[]'), run_command_digest = 'x'
                """);
    }

    @AfterEach
    void closePool() {
        instance.close();
    }

    private List<String> commandsWithNotice() throws Exception {
        var operator = new DatabaseOnlyOperator(instance.connections(), instance.identity(), System::nanoTime);
        var actions = new ArrayList<String>();
        for (var action : List.of(OperatorAction.PAUSE, OperatorAction.CORDON, OperatorAction.UNCORDON)) {
            var result =
                    operator.execute(action, Optional.of(instance.identity().instance()), "{}");
            if (new JsonObject(result.json()).containsKey("notice")) {
                actions.add(action.code());
            }
        }
        return actions;
    }

    private void addTermWithoutRun(String length) {
        instance.execute("""
                INSERT INTO leadership_history (group_name, term, bid, instance, hostname, gained_at, gained_reason,
                                                lost_at, lost_reason)
                SELECT group_name, term + 1, 'b/1', 'b', 'h', now() - interval '%s', 'elected', now(), 'shutdown'
                  FROM leadership;
                UPDATE leadership SET term = term + 1, released_at = now(), expires_at = now()
                """.formatted(length));
    }

    @Test
    void appearsDuringARun() throws Exception {
        assertThat(commandsWithNotice()).containsExactly("pause", "cordon");
    }

    @Test
    void appearsBetweenRunsAfterASkippedInvocation() throws Exception {
        addTermWithoutRun("1 s");

        assertThat(commandsWithNotice()).containsExactly("pause", "cordon");
    }

    @Test
    void appearsAcrossSkippedTermNumbers() throws Exception {
        instance.execute("UPDATE leadership SET term = term + 1000000");
        addTermWithoutRun("1 s");

        assertThat(commandsWithNotice()).containsExactly("pause", "cordon");
    }

    @Test
    void isOmittedForAPauseAfterACrash() throws Exception {
        instance.execute("UPDATE leadership SET expires_at = now()");

        assertThat(commandsWithNotice()).containsExactly("cordon");
    }

    @Test
    void isOmittedOnceTheGroupRunsADaemon() throws Exception {
        addTermWithoutRun("1 h");

        assertThat(commandsWithNotice()).isEmpty();
    }
}
