package io.incumbent.process.outages;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatObject;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.incumbent.process.InstanceCluster;
import io.incumbent.process.LeadershipView;
import io.incumbent.process.outages.OutageGroup.Member;
import io.incumbent.process.sessions.WorkAudit;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.OptionalLong;
import java.util.stream.Stream;
import org.awaitility.core.ConditionFactory;

/**
 * Checks that a group's leadership and work are as they were before the first outage.
 *
 * @param history the group's terms and gaps before the first outage
 */
record OutageAudit(OutageGroup group, long term, List<String> history) {

    /** Waits until the group works and its leader knows all standbys. */
    static OutageAudit of(OutageGroup group) {
        var leader = group.leader().instance();
        var audit = new OutageAudit(group, group.cluster().leaderTerm(leader), historyOf(group));
        audit.awaitHealthy();
        // The leader polls the other instances once per renewal.
        group.cluster().awaitRenewals(leader, 1);
        return audit;
    }

    private static List<String> historyOf(OutageGroup group) {
        return Stream.of(
                        group.select("'term', term, coalesce(lost_reason, 'open')", "leadership_history"),
                        group.select("'gap', term, ended_at - began_at, cause", "leadership_gap"))
                .flatMap(List::stream)
                .sorted()
                .toList();
    }

    /** Asserts that the leader has its term, and that it is the only instance that is Ready. */
    void assertLeading() {
        var cluster = group.cluster();
        assertThat(cluster.view(group.leader().instance()).map(LeadershipView::term))
                .as(group::describe)
                .contains(OptionalLong.of(term));
        for (var member : group.members()) {
            assertThat(cluster.client().ready(member.instance().managementPort()))
                    .as(group::describe)
                    .contains(member.equals(group.leader()));
        }
    }

    void assertRidingThrough(Member member) {
        var status = status(member);
        assertThat(status.path("state").asText() + ": " + status.path("title").asText())
                .as(() -> status + "\n" + group.describe())
                .startsWith("degraded: ")
                .containsIgnoringCase("riding through");
    }

    /** Waits until every member reports a healthy group with all standbys, and the work has made another step. */
    void awaitHealthy() {
        int events = group.leader().events().size();
        for (var member : group.members()) {
            eventually()
                    .untilAsserted(() -> assertThatObject(status(member))
                            .as(group::describe)
                            .matches(status -> status.path("state").asText().equals("healthy"), "healthy")
                            .matches(
                                    status -> status.path("standbys").asInt()
                                            == group.standbys().size(),
                                    "all standbys"));
        }
        eventually()
                .untilAsserted(() -> assertThat(group.leader().events().size())
                        .as(group::describe)
                        .isGreaterThan(events));
    }

    /** Checks the logs and counters, which also reveal an interruption between two calls of {@link #assertLeading}. */
    void assertUninterrupted() {
        assertLeading();
        assertThat(group.leader().events())
                .as(group::describe)
                .filteredOn(event -> !event.name().equals("step"))
                .allMatch(event -> event.name().equals("started"))
                .hasSizeLessThanOrEqualTo(1);
        assertThat(spans()).as(group::describe).extracting(WorkAudit.Span::term).containsExactly(term);
        assertThat(historyOf(group)).as(group::describe).isEqualTo(history);
        assertNeverCounted("incumbent_leadership_changes_total", "direction=\"lost\"");
        assertNeverCounted("incumbent_split_brains_total", "");
    }

    /** Waits until a standby works, checks that the leader's work ended earlier, and returns when it began. */
    Instant awaitTakeover() {
        eventually()
                .untilAsserted(() -> assertThat(group.standbys())
                        .as(group::describe)
                        // Several steps give the former leader's work time to show that it is still running.
                        .anyMatch(standby -> standby.events().size() > 10));
        var spans = spans();
        assertThat(spans).as(group::describe).hasSize(2);
        assertThat(WorkAudit.violations(spans)).as(group::describe).isEmpty();
        assertNeverCounted("incumbent_split_brains_total", "");
        return Instant.EPOCH.plus(spans.getLast().from(), ChronoUnit.MICROS);
    }

    private void assertNeverCounted(String metric, String label) {
        for (var member : group.members()) {
            assertThat(group.cluster().metric(member.instance(), metric, label))
                    .as(() -> metric + " of " + group.describe())
                    .isZero();
        }
    }

    private List<WorkAudit.Span> spans() {
        return WorkAudit.spansIn(group.members().stream().map(Member::workLog).toList());
    }

    private JsonNode status(Member member) {
        return group.cluster()
                .client()
                .getJson(member.instance().httpPort(), "/status")
                .orElse(MissingNode.getInstance());
    }

    private static ConditionFactory eventually() {
        return await().atMost(InstanceCluster.START_TIMEOUT).pollInSameThread();
    }
}
