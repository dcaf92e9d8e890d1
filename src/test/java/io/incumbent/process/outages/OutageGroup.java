package io.incumbent.process.outages;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatObject;
import static org.awaitility.Awaitility.await;

import io.incumbent.process.InstanceCluster;
import io.incumbent.process.OutageSettings;
import io.incumbent.process.outages.WorkHost.Work;
import io.incumbent.process.sessions.WorkAudit;
import io.incumbent.stores.ProcessGroup;
import io.incumbent.stores.RedisServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.awaitility.core.ConditionFactory;

/** The processes of one group that rides through outages with the default timings, and the checks of its work. */
final class OutageGroup implements AutoCloseable {

    private final Work work;
    private final OutageDatabase database;
    private final RedisServer redis;
    private final ProcessGroup processes =
            ProcessGroup.named("incumbent-outages").open();
    private final String name = "g" + UUID.randomUUID();
    private final Map<String, String> settings;
    private final int leaderEndpoint;
    private final List<WorkHost> members = new ArrayList<>();
    private long term;

    /** The group's terms and gaps before the first outage. */
    private List<String> history = List.of();

    OutageGroup(Work work, OutageSettings outage, OutageDatabase database, RedisServer redis) throws IOException {
        this.work = work;
        this.database = database;
        this.redis = redis;
        this.settings = outage.addTo(Map.of("INCUMBENT_ELECTION_GROUP", name));
        this.leaderEndpoint = database.newEndpoint();
    }

    /** Starts the leader, and then its standbys. */
    void start(int standbys) throws IOException {
        members.add(launch(leaderEndpoint));
        leader().cluster.awaitLeadership(leader().instance());
        for (int i = 0; i < standbys; i++) {
            members.add(launch(database.newEndpoint()));
        }
    }

    /** Starts an instance that reaches PostgreSQL through the given port, without adding it to the {@link #members}. */
    WorkHost launch(int endpoint) throws IOException {
        var environment = InstanceCluster.withOverrides(settings, database.environment(endpoint, redis));
        var host = new WorkHost(processes, work, environment, Optional.empty());
        host.start();
        return host;
    }

    int leaderEndpoint() {
        return leaderEndpoint;
    }

    /** Lets the job end on its own, and returns the exit code of its invocation. */
    int finishJob() throws IOException {
        Files.createFile(Path.of(leader().workLog() + ".done"));
        return leader().instance().awaitExit();
    }

    /** Returns the first leader. */
    WorkHost leader() {
        return members.getFirst();
    }

    private List<WorkHost> standbys() {
        return members.stream().skip(1).toList();
    }

    List<WorkHost> members() {
        return List.copyOf(members);
    }

    /** Selects from the rows of a table that belong to this group. */
    List<String> select(String columns, String table) {
        return database.rows("SELECT %s FROM %s WHERE group_name = '%s'".formatted(columns, table, name));
    }

    /** Records the state that no outage may change, and waits until the leader works and knows all standbys. */
    void awaitBaseline() {
        term = leader().cluster.leaderTerm(leader().instance());
        history = readHistory();
        awaitHealthy();
        // The leader polls the other instances once per renewal.
        leader().cluster.awaitRenewals(leader().instance(), 1);
    }

    private List<String> readHistory() {
        return Stream.of(
                        select("'term', term, coalesce(lost_reason, 'open')", "leadership_history"),
                        select("'gap', term, ended_at - began_at, cause", "leadership_gap"))
                .flatMap(List::stream)
                .sorted()
                .toList();
    }

    /** Asserts that the leader has its term, and that it is the only instance that is Ready. */
    void assertLeading() {
        assertThat(leader().leaderTerm()).as(this::describe).contains(term);
        for (var member : members) {
            assertThat(member.cluster.client().ready(member.instance().managementPort()))
                    .as(this::describe)
                    .contains(member.equals(leader()));
        }
    }

    void assertRidingThrough(WorkHost member) {
        var status = member.status();
        assertThat(status.path("state").asText() + ": " + status.path("title").asText())
                .as(() -> status + "\n" + describe())
                .startsWith("degraded: ")
                .containsIgnoringCase("riding through");
    }

    /** Waits until every member reports a healthy group with all standbys, and the work has made another step. */
    void awaitHealthy() {
        int events = leader().events().size();
        for (var member : members) {
            eventually()
                    .untilAsserted(() -> assertThatObject(member.status())
                            .as(this::describe)
                            .matches(status -> status.path("state").asText().equals("healthy"), "healthy")
                            .matches(
                                    status -> status.path("standbys").asInt()
                                            == standbys().size(),
                                    "all standbys"));
        }
        eventually()
                .untilAsserted(() ->
                        assertThat(leader().events().size()).as(this::describe).isGreaterThan(events));
    }

    /** Checks the logs and counters, which also reveal an interruption between two calls of {@link #assertLeading}. */
    void assertUninterrupted() {
        assertLeading();
        assertThat(leader().events())
                .as(this::describe)
                .filteredOn(event -> !event.name().equals("step"))
                .allMatch(event -> event.name().equals("started"))
                .hasSizeLessThanOrEqualTo(1);
        assertThat(spans()).as(this::describe).extracting(WorkAudit.Span::term).containsExactly(term);
        assertThat(readHistory()).as(this::describe).isEqualTo(history);
        assertNeverCounted("incumbent_leadership_changes_total", "direction=\"lost\"");
        assertNeverCounted("incumbent_split_brains_total", "");
    }

    /** Waits until a standby works, checks that the leader's work ended earlier, and returns when it began. */
    Instant awaitTakeover() {
        eventually()
                .untilAsserted(() -> assertThat(standbys())
                        .as(this::describe)
                        // Several steps give the former leader's work time to show that it is still running.
                        .anyMatch(standby -> standby.events().size() > 10));
        var spans = spans();
        assertThat(spans).as(this::describe).hasSize(2);
        assertThat(WorkAudit.violations(spans)).as(this::describe).isEmpty();
        assertNeverCounted("incumbent_split_brains_total", "");
        return Instant.EPOCH.plus(spans.getLast().from(), ChronoUnit.MICROS);
    }

    private void assertNeverCounted(String metric, String label) {
        for (var member : members) {
            assertThat(member.cluster.metric(member.instance(), metric, label))
                    .as(() -> metric + " of " + describe())
                    .isZero();
        }
    }

    private List<WorkAudit.Span> spans() {
        return WorkAudit.spansIn(members.stream().map(WorkHost::workLog).toList());
    }

    private static ConditionFactory eventually() {
        return await().atMost(InstanceCluster.START_TIMEOUT).pollInSameThread();
    }

    /** Returns the latest log lines of all members, for a failure message. */
    String describe() {
        return members.stream()
                .map(WorkHost::describe)
                .collect(Collectors.joining("\n", work + ", starting with the leader:\n", "\n"));
    }

    @Override
    public String toString() {
        return work.name();
    }

    @Override
    public void close() throws IOException {
        for (var member : members) {
            member.close();
        }
        processes.close();
    }
}
