package io.incumbent.election.status;

import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonValue;
import io.incumbent.election.history.JobRun;
import io.incumbent.election.history.WorkSnapshot;
import io.quarkus.runtime.annotations.RegisterForReflection;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** What {@code GET /status} says about the election. The fields are documented in META-INF/openapi.yaml. */
@RegisterForReflection
public record GroupStatus(
        String group,
        Instant asOf,
        @Nullable String reportedBy,
        State state,
        String title,
        String reason,
        @Nullable String action,
        @Nullable String runbook,
        @Nullable String runbookUrl,
        @Nullable Leader leader,
        @Nullable Integer standbys,
        @Nullable Long worstCaseFailoverMillis,
        @Nullable RideThrough rideThrough,
        @Nullable Pause pause,
        @Nullable Outage outage,
        @Nullable List<InstanceStatus> instances,
        @Nullable List<JobRun> runs,
        @Nullable Work work,
        @Nullable JobStatus job,
        List<Problem> problems) {

    /** The overall state of the group. */
    @RegisterForReflection
    public enum State {
        /** There is a leader, and either a standby can take over or the leader is running a job. */
        HEALTHY,
        /** There is a leader, but no standby can take over. */
        NO_STANDBY,
        /** There is a leader, but its renewal is overdue, a store is unreachable, or what it runs is failing. */
        DEGRADED,
        /** There is a leader, and an operator has paused automatic failover. */
        PAUSED,
        /** There is no leader, and none is needed, because the group is between the runs of a job. */
        IDLE,
        NO_LEADER,
        /** The reporting instance is not the leader and cannot query PostgreSQL. */
        UNKNOWN;

        @JsonValue
        public String code() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /** Why a group needs attention. A pause and a missing standby do not count, because they can be intentional. */
    @RegisterForReflection
    public enum Problem {
        NO_LEADER,
        WORK_FAILING,
        LEADER_WITHOUT_WORK,
        JOB_FAILED,
        JOB_OVERDUE,
        DELIVERIES_FAILING,
        DEAD_LETTERS,
        STANDBY_STORE_ERROR,
        /** The state is degraded or unknown, and no other problem of the election or the work explains it. */
        DEGRADED;

        boolean replacesDegraded() {
            return switch (this) {
                case NO_LEADER, WORK_FAILING, LEADER_WITHOUT_WORK -> true;
                case JOB_FAILED, JOB_OVERDUE, DELIVERIES_FAILING, DEAD_LETTERS, STANDBY_STORE_ERROR, DEGRADED -> false;
            };
        }

        @JsonValue
        public String code() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    @RegisterForReflection
    public record Leader(String instance, String name, String hostname, long term, Instant since) {

        static Leader of(String instance, String hostname, long term, Instant since) {
            return new Leader(instance, InstanceStatus.shortName(instance), hostname, term, since);
        }
    }

    /**
     * Whether the leader could ride through a PostgreSQL outage that began now.
     *
     * @param reason why the leader could not ride through
     * @param warning why a ride-through would be unsafe
     * @param state the verdict for the metrics, or empty if no ride-through is expected of the leader
     */
    @RegisterForReflection
    public record RideThrough(
            boolean available,
            @Nullable String reason,
            @Nullable String warning,
            @JsonIgnore Optional<String> state) {}

    /** The state of the leader's program or application session, and the group's recent failures. */
    @RegisterForReflection
    public record Work(@Nullable String state, boolean failing, List<WorkSnapshot.Failure> failures) {}

    /** When and why an operator paused automatic failover. */
    @RegisterForReflection
    public record Pause(Instant since, @Nullable String reason) {}
}
