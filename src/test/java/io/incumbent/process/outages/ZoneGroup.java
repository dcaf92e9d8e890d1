package io.incumbent.process.outages;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatObject;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.incumbent.process.InstanceCluster;
import io.incumbent.process.outages.WorkHost.Work;
import io.incumbent.process.sessions.WorkAudit;
import io.incumbent.stores.ProcessGroup;
import io.incumbent.stores.Zone;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.awaitility.core.ConditionFactory;

/** An election group with one instance in each of its zones, and the checks of its work. */
final class ZoneGroup implements AutoCloseable {

    /** Work that makes no step for this long counts as interrupted. */
    private static final Duration INTERRUPTION = Duration.ofSeconds(1);

    private final String name;
    private final List<WorkHost> members = new ArrayList<>();

    ZoneGroup(ProcessGroup processes, List<Zone> zones, Work work, Map<String, String> settings) throws IOException {
        this(work.name().toLowerCase(Locale.ROOT), processes, zones, work, settings, Duration.ofSeconds(1));
    }

    /** Creates a group whose program may keep working for the given time after SIGTERM. */
    ZoneGroup(
            String name,
            ProcessGroup processes,
            List<Zone> zones,
            Work work,
            Map<String, String> settings,
            Duration stopTimeout)
            throws IOException {
        this.name = name;
        var groupSettings = InstanceCluster.withOverrides(settings, Map.of("INCUMBENT_ELECTION_GROUP", name));
        var runOption = "--stop-timeout=" + stopTimeout.toSeconds() + "s";
        for (var zone : zones) {
            members.add(new WorkHost(processes, work, groupSettings, Optional.of(zone), runOption));
        }
    }

    List<WorkHost> members() {
        return List.copyOf(members);
    }

    WorkHost member(Zone zone) {
        return members.stream()
                .filter(member -> member.zone().equals(zone))
                .findFirst()
                .orElseThrow();
    }

    /** Waits until every instance sees a leader and two standbys. */
    void awaitComplete() {
        for (var member : members) {
            eventually("all instances take part")
                    .untilAsserted(() -> assertThatObject(member.status())
                            .as(this::describe)
                            .matches(
                                    status -> status.path("state").asText().equals("healthy")
                                            || reportsOnlyCrashes(status),
                                    "healthy, or degraded only by crashes")
                            .matches(status -> status.path("standbys").asInt() == members.size() - 1, "all standbys"));
        }
    }

    /** After the test has killed three leaders in a row, the group is degraded for up to ten minutes. */
    private static boolean reportsOnlyCrashes(JsonNode status) {
        var work = status.path("work");
        return status.path("problems").toString().equals("[\"work_failing\"]")
                && work.path("state").asText().equals("running")
                && Set.copyOf(work.path("failures").findValuesAsText("cause")).equals(Set.of("crashed"));
    }

    void moveLeader(Zone zone) {
        var member = member(zone);
        eventually("the leader is in " + zone).untilAsserted(() -> {
            if (!member.isLeader()) {
                member.requestLeadership();
            }
            assertThat(member.isLeader()).as(this::describe).isTrue();
        });
    }

    /** A leader that cannot ride through would pass every check. */
    void awaitRideThroughAvailable(Zone leader) {
        eventually("ride-through is available")
                .untilAsserted(() -> assertThatObject(member(leader).status())
                        .as(this::describe)
                        .matches(status -> status.at("/rideThrough/available").asBoolean()));
    }

    /** Waits until the work makes a step in one of the zones after the given time, and returns the first such step. */
    Instant awaitStep(List<Zone> zones, Instant after) {
        eventually("work in " + zones + " after " + after)
                .untilAsserted(() -> assertThat(steps(zones).tailSet(after))
                        .as(this::describe)
                        .isNotEmpty());
        return steps(zones).tailSet(after).first();
    }

    /** Waits until the work runs in one of the zones, and returns how long after the given time it resumed. */
    Duration awaitResumption(List<Zone> zones, Instant since) {
        // An earlier step proves nothing, because it may rely on a renewal from before the fault.
        var resumed = awaitStep(zones, since.plus(ZoneChaos.TTL));
        // Further steps give a former leader's work time to show that it is still running.
        awaitStep(zones, resumed.plus(INTERRUPTION));
        for (var step : steps(zones).headSet(resumed, false).descendingSet()) {
            if (step.plus(INTERRUPTION).isBefore(resumed)) {
                break;
            }
            resumed = step;
        }
        return resumed.isAfter(since) ? Duration.between(since, resumed) : Duration.ZERO;
    }

    void awaitIdle(Zone zone) {
        eventually("no work in " + zone)
                .untilAsserted(
                        () -> assertThat(isWorking(zone)).as(this::describe).isFalse());
    }

    boolean isWorking(Zone zone) {
        var recently = Instant.now().minus(INTERRUPTION);
        return !steps(List.of(zone)).tailSet(recently).isEmpty();
    }

    private NavigableSet<Instant> steps(List<Zone> zones) {
        var steps = new TreeSet<Instant>();
        zones.stream()
                .flatMap(zone -> member(zone).events().stream())
                .filter(event -> event.name().equals("step"))
                .forEach(event -> steps.add(Instant.EPOCH.plus(event.micros(), ChronoUnit.MICROS)));
        return steps;
    }

    /** Returns the overlaps and the terms that did not increase, since the work logs were last cleared. */
    List<String> violations() {
        return WorkAudit.violations(
                WorkAudit.spansIn(members.stream().map(WorkHost::workLog).toList()));
    }

    void clearWorkLogs() throws IOException {
        for (var member : members) {
            Files.writeString(member.workLog(), "");
        }
    }

    String describe() {
        return members.stream().map(WorkHost::describe).collect(joining("\n", "the " + name + " group:\n", "\n"));
    }

    static ConditionFactory eventually(String condition) {
        return await(condition)
                .atMost(InstanceCluster.START_TIMEOUT)
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(500))
                .pollInSameThread();
    }

    @Override
    public String toString() {
        return name;
    }

    @Override
    public void close() throws IOException {
        for (var member : members) {
            member.close();
        }
    }
}
