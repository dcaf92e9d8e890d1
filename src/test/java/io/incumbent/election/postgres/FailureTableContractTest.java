package io.incumbent.election.postgres;

import static org.assertj.core.api.Assertions.assertThat;

import io.incumbent.election.RecentFailures;
import io.incumbent.election.Term;
import io.incumbent.election.WorkMonitor;
import io.incumbent.election.WorkState;
import io.incumbent.election.eligibility.Eligibility;
import io.incumbent.election.history.WorkSnapshot;
import io.incumbent.election.work.WorkMachine.Progress;
import io.incumbent.platform.config.Identities;
import io.incumbent.platform.config.InstanceIdentity;
import io.incumbent.platform.database.sql.SqlStatement;
import io.incumbent.stores.NeedsServers;
import io.incumbent.stores.TestConnections;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Runs {@link WorkFailuresContract} against a real PostgreSQL server. */
@NeedsServers
class FailureTableContractTest implements WorkFailuresContract {

    private static final Duration TTL = Duration.ofMinutes(5);

    private static LeadershipStoreFixture database;

    @BeforeAll
    static void createDatabase() {
        database = LeadershipStoreFixture.create();
    }

    @BeforeEach
    void clear() {
        database.execute("DELETE FROM work_failures", "DELETE FROM instance_metadata");
    }

    @Test
    void pollAndListOfStandbysIncludeFailuresOfOthers() {
        register(Identities.registered(LeadershipStoreFixture.GROUP, "failed", "host", "1"))
                .failIn(1);
        var reader = database.instance("reader");

        assertThat(reader.announceStepDown(new Term(2))
                        .rankOf("failed")
                        .failures()
                        .count())
                .isOne();
        assertThat(reader.poll(Set.of(), Optional.empty()).peers().standbys())
                .hasEntrySatisfying(
                        "failed", rank -> assertThat(rank.failures().count()).isOne());
    }

    @Test
    void restartedInstanceInheritsACrashDuringTheWork() {
        var crashed = register(Identities.registered(LeadershipStoreFixture.GROUP, "crashed", "host", "1"));
        crashed.work().reportState(WorkState.RUNNING, new Term(1));
        crashed.writeHeartbeat();
        database.execute("""
                INSERT INTO leadership_history
                    (group_name, term, bid, instance, hostname, gained_at, gained_reason, lost_at, lost_reason)
                SELECT group_name, 1, 'x/1', instance, hostname, started_at, 'elected', now(), 'expired'
                  FROM instance_metadata
                """);
        var next = register(Identities.registered(LeadershipStoreFixture.GROUP, "next", "host", "1"));
        next.writeHeartbeat();
        assertThat(database.rows("SELECT cause FROM work_failures"))
                .as("it may only be partitioned")
                .isEmpty();

        var restarted = register(new InstanceIdentity(
                LeadershipStoreFixture.GROUP, "crashed", "host", "1", "nonce", RandomGenerator.getDefault()));
        restarted.writeHeartbeat();
        next.writeHeartbeat();

        assertThat(restarted.failures().count()).isOne();
        assertThat(restarted.failures().quickInARow()).isOne();
    }

    @Override
    public void advanceTime(Duration time) {
        database.execute("UPDATE work_failures SET failed_at = failed_at - interval '" + time + "'");
    }

    @Override
    public InstanceUnderTest register(InstanceIdentity identity) {
        var instance = new LeadershipStoreFixture.Instance(database.url, identity, TTL, TTL);
        var eligibility = instance.advertisement.eligibility();
        instance.register();
        return new InstanceUnderTest() {
            @Override
            public WorkMonitor work() {
                return eligibility.work();
            }

            @Override
            public void writeHeartbeat() {
                TestConnections.use(database.url, connection -> {
                    var table = new FailureTable(identity, eligibility.backoff());
                    table.save(connection);
                    table.saveCrashes(connection);
                    return instance.instanceTable.heartbeat().execute(connection);
                });
            }

            @Override
            public RecentFailures failures() {
                return instance.poll(Set.of(), Optional.empty()).failures();
            }

            @Override
            public long lastSavedFailure() {
                return instance.poll(Set.of(), Optional.empty()).lastSavedFailure();
            }

            @Override
            public void uncordon() {
                var command = SqlStatement.load("election/leadership_orders.sql", "set_cordoned")
                        .with("group_name", identity.group())
                        .with("action", "uncordon")
                        .with("instance", identity.instance())
                        .with("reason", "repaired")
                        .with("issued_by", "test");
                TestConnections.use(database.url, command::execute);
            }
        };
    }

    @Override
    public void saveProgress(Progress progress) {
        var identity = Identities.registered(LeadershipStoreFixture.GROUP, "leader", "host", "1");
        TestConnections.use(database.url, connection -> {
            new FailureTable(identity, new Eligibility(() -> 0, _ -> {}, true).backoff())
                    .saveProgress(connection, progress);
            return true;
        });
    }

    @Override
    public List<WorkSnapshot.Failure> storedFailures() {
        return TestConnections.use(
                        database.url, connection -> WorkSnapshot.read(connection, LeadershipStoreFixture.GROUP))
                .failures();
    }
}
