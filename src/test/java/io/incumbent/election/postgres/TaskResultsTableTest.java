package io.incumbent.election.postgres;

import static io.incumbent.election.postgres.LeadershipStoreFixture.GROUP;
import static org.assertj.core.api.Assertions.assertThat;

import io.incumbent.election.Term;
import io.incumbent.election.eligibility.Eligibility;
import io.incumbent.election.history.WorkSnapshot;
import io.incumbent.election.history.WorkSnapshot.FailingTask;
import io.incumbent.election.work.TaskResults;
import io.incumbent.platform.config.Identities;
import io.incumbent.platform.config.InstanceIdentity;
import io.incumbent.stores.NeedsServers;
import io.incumbent.stores.TestConnections;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** How the results of tasks on several instances combine in the status. */
@NeedsServers
class TaskResultsTableTest {

    private static final Duration TTL = Duration.ofMinutes(5);
    private static final long SESSION = 1;

    private static LeadershipStoreFixture database;

    private static final class Host {
        private final InstanceIdentity identity;
        private final Eligibility eligibility;
        private final TaskResults tasks;

        Host(String name) {
            identity = Identities.registered(GROUP, name, name, "1");
            var instance = new LeadershipStoreFixture.Instance(database.url, identity, TTL, TTL);
            instance.register();
            eligibility = instance.advertisement.eligibility();
            tasks = eligibility.work().tasks();
            tasks.declare(SESSION, "close");
            tasks.declare(SESSION, "send");
            save(tasks.snapshot());
        }

        void report(String task, long term, boolean failing) {
            tasks.report(SESSION, task, new Term(term), failing);
            save(tasks.snapshot());
        }

        void save(TaskResults.Snapshot snapshot) {
            TestConnections.use(database.url, connection -> {
                new FailureTable(identity, eligibility.backoff()).saveTasks(connection, snapshot);
                return true;
            });
        }

        List<FailingTask> failingTasksAsLeader() {
            database.execute("UPDATE leadership SET instance = '" + identity.instance() + "'");
            return TestConnections.use(database.url, connection -> WorkSnapshot.read(connection, GROUP))
                    .holder()
                    .orElseThrow()
                    .failingTasks();
        }
    }

    @BeforeAll
    static void createDatabase() {
        database = LeadershipStoreFixture.create();
        database.instance("holder").claimOrFail(1);
    }

    @BeforeEach
    void clear() {
        database.execute("DELETE FROM instance_metadata");
    }

    @Test
    void failureOutlastsItsTermAndSessionUntilTheSameTaskSucceeds() {
        var first = new Host("first");
        var second = new Host("second");
        assertThat(first.failingTasksAsLeader()).isEmpty();

        first.report("close", 1, true);
        first.tasks.onSessionClosed(SESSION);
        first.save(first.tasks.snapshot());
        second.report("send", 2, false);
        assertThat(second.failingTasksAsLeader()).containsExactly(new FailingTask("close", "first"));

        second.report("close", 2, false);
        assertThat(second.failingTasksAsLeader()).isEmpty();
        first.tasks.declare(SESSION, "close");
        first.save(first.tasks.snapshot());
        assertThat(first.failingTasksAsLeader()).as("after a failback").isEmpty();
    }

    @Test
    void lateWritesDoNotHideASuccess() {
        var first = new Host("first");
        var second = new Host("second");
        second.report("close", 2, true);
        var late = second.tasks.snapshot();
        second.report("close", 2, false);

        second.save(late);
        first.report("close", 1, true);

        assertThat(second.failingTasksAsLeader()).isEmpty();
    }

    @Test
    void taskThatTheLeaderDoesNotHaveStopsCounting() {
        var host = new Host("host");
        host.report("close", 1, true);
        assertThat(host.failingTasksAsLeader()).hasSize(1);

        host.tasks.onSessionClosed(SESSION);
        host.tasks.declare(SESSION + 1, "renamed");
        host.save(host.tasks.snapshot());

        assertThat(host.failingTasksAsLeader()).isEmpty();
    }
}
