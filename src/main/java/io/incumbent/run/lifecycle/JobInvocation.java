package io.incumbent.run.lifecycle;

import io.incumbent.election.Term;
import java.util.Optional;

/**
 * One process of {@code incumbent run --once}.
 *
 * @param instance the ID of the process, which records at most one run
 * @param lastRunOfHost the latest run that an earlier invocation on this host started or skipped, if that is recorded
 */
public record JobInvocation(
        String instance, String hostname, InvocationTime time, String commandDigest, Optional<Term> lastRunOfHost) {

    boolean isOnHostOf(RecordedRun run) {
        return run.hostname().equals(hostname);
    }

    boolean hasDigestOf(RecordedRun run) {
        return run.commandDigest().equals(Optional.of(commandDigest));
    }

    /** Returns whether another invocation on this host has already started or skipped the run. */
    boolean hostHasHandled(RecordedRun run) {
        return isOnHostOf(run)
                || lastRunOfHost
                        .filter(term -> term.number() >= run.term().number())
                        .isPresent();
    }
}
