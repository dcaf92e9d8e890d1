package io.incumbent.election.history;

import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonInclude;
import io.incumbent.election.WorkFailure;
import io.incumbent.election.work.WorkTracker.WorkStart;
import io.quarkus.runtime.annotations.RegisterForReflection;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The state and the failures of a group's work, as read by a single statement. All times use the database clock.
 *
 * @param now when the statement ran
 * @param holder the holder of the latest term, or empty if the group has never had a leader
 * @param stableAt the latest time at which the work of any instance had been running for a minute, if there
 *     are failures
 * @param failures the latest failures of all instances, newest first, including those that an uncordon has cleared
 */
public record WorkSnapshot(Instant now, Optional<Holder> holder, Optional<Instant> stableAt, List<Failure> failures) {

    /** Nothing is known about the work. */
    public static final WorkSnapshot NONE =
            new WorkSnapshot(Instant.EPOCH, Optional.empty(), Optional.empty(), List.of());

    /**
     * The holder of the latest term.
     *
     * @param ledFor the time from its election to its last renewal
     * @param state the key of its work state, or empty if it has no work or runs an earlier release
     * @param start the start that its work was in at its last heartbeat. Earlier releases do not report it.
     */
    public record Holder(long term, Duration ledFor, Optional<String> state, Optional<WorkStart> start) {}

    /**
     * A recorded failure. It is serialized directly in HTTP responses, and documented in META-INF/openapi.yaml.
     *
     * @param readyFor how long the work had been ready, or empty if the failure counts only if it is quick
     * @param readyAfterward the longest time that the work has been ready since, on any instance
     */
    @RegisterForReflection
    @JsonInclude(JsonInclude.Include.ALWAYS)
    public record Failure(
            long term,
            String instance,
            String hostname,
            Instant failedAt,
            String cause,
            @Nullable Integer exitCode,
            boolean quick,
            @JsonIgnore Optional<Duration> readyFor,
            @JsonIgnore Duration readyAfterward) {

        public boolean hasCause(WorkFailure.Cause expected) {
            return cause.equals(expected.key());
        }
    }
}
