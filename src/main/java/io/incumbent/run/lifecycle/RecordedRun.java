package io.incumbent.run.lifecycle;

import io.incumbent.election.Term;
import java.time.Instant;
import java.util.Optional;

/**
 * A run of the group's job, as stored in PostgreSQL.
 *
 * @param commandDigest identifies the command, or is empty if an earlier release ran it
 * @param forced whether it was started by hand, in which case {@code invoked} has no meaning
 */
public record RecordedRun(
        Term term,
        String instance,
        String hostname,
        InvocationTime invoked,
        Instant startedAt,
        Optional<String> commandDigest,
        Status status,
        boolean forced) {

    public enum Status {
        RUNNING,
        /** The job succeeded, or an earlier release recorded no exit code. */
        FINISHED,
        /** The job exited with a code other than 0, or timed out. */
        FAILED,
        INTERRUPTED,
        /** The term ended without a result, for example because the host crashed. */
        UNKNOWN
    }
}
