package io.incumbent.run.lifecycle;

import io.incumbent.election.Term;
import java.time.Instant;
import java.util.Optional;

/**
 * A run of the group's job, as stored in PostgreSQL.
 *
 * @param commandDigest identifies the command, or is empty if an earlier release ran it
 */
public record RecordedRun(
        Term term,
        String instance,
        String hostname,
        InvocationTime invoked,
        Instant startedAt,
        Optional<String> commandDigest,
        Status status) {

    public enum Status {
        RUNNING,
        /** The job exited on its own or timed out. */
        FINISHED,
        INTERRUPTED,
        /** The term ended without a result, for example because the host crashed. */
        UNKNOWN
    }
}
