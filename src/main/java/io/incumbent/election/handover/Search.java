package io.incumbent.election.handover;

import io.incumbent.election.store.Rank;
import io.incumbent.election.store.TermStore.Standbys;
import io.incumbent.platform.time.Backoff;
import io.incumbent.platform.time.Deadline;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The progress of one request's search for a successor.
 *
 * @param deadline the end of the search. A standby that fails does not extend it.
 * @param preferenceUntil how long to wait for a standby with a better rank than those that have confirmed
 * @param backoff the delay before the next query
 * @param failures the standbys that have declined or have not replied, in order
 * @param holdsWork whether the work stays drained until the search ends. Work that was overdue is not restarted for
 *     the search, because the handover would then have to wait for another long step.
 */
record Search(
        Deadline deadline, Deadline preferenceUntil, Duration backoff, List<Failure> failures, boolean holdsWork) {

    /** Exceeds the minimum interval between two bids, so that the standby can bid again right after the release. */
    private static final Duration INITIAL_BACKOFF = Duration.ofMillis(75);

    private static final Duration MAX_BACKOFF = INITIAL_BACKOFF.multipliedBy(16);

    /** @param drained whether the work had already been drained for this standby */
    record Failure(String instance, String reason, boolean drained) {}

    /**
     * The result of one query.
     *
     * @param successor the best standby that has confirmed its availability, if any
     * @param conclusive whether the search can end, because another query is unlikely to find a better successor
     */
    record Choice(Optional<String> successor, boolean conclusive) {}

    Search(Deadline deadline, Deadline preferenceUntil) {
        this(deadline, preferenceUntil, INITIAL_BACKOFF, List.of(), /* holdsWork= */ false);
    }

    /**
     * Chooses the standby with the best rank, and among equals the one that confirmed most recently. If no standby
     * has confirmed, the search continues while a candidate is alive, or if the request has an explicit timeout.
     */
    Choice choose(Standbys standbys, StepDownRequest request, Duration renewInterval, long now) {
        var order = Comparator.comparing(standbys::rankOf, Rank.order(renewInterval));
        Predicate<String> isCandidate = instance -> isCandidate(instance, standbys, request, renewInterval);
        var alive = standbys.alive().stream().filter(isCandidate).toList();
        var confirmed = standbys.confirmed().stream().filter(isCandidate).max(order);
        if (confirmed.isEmpty()) {
            boolean conclusive = alive.isEmpty() && request.successorTimeout().isEmpty();
            return new Choice(Optional.empty(), conclusive);
        }
        var best = confirmed.get();
        boolean betterIsAlive = alive.stream().anyMatch(other -> order.compare(other, best) > 0);
        return new Choice(confirmed, preferenceUntil.hasPassed(now) || !betterIsAlive);
    }

    private boolean isCandidate(String instance, Standbys standbys, StepDownRequest request, Duration renewInterval) {
        // A failback skips a standby whose work failed recently. The poll that began it may have missed the failure.
        boolean backingOff =
                request.isFailback() && standbys.rankOf(instance).failures().isBackingOff(renewInterval);
        boolean failedInSearch =
                failures.stream().anyMatch(failure -> failure.instance().equals(instance));
        // A standby that lacks work would only hand the term back, so it is chosen only if this term ends anyway.
        boolean stopsWork = !request.mandatory() && standbys.work().wouldStopWork(instance);
        return request.allowsSuccessor(instance) && !backingOff && !failedInSearch && !stopsWork;
    }

    boolean hasMaxBackoff() {
        return backoff.equals(MAX_BACKOFF);
    }

    Search withLongerBackoff() {
        return new Search(deadline, preferenceUntil, Backoff.doubled(backoff, 1, MAX_BACKOFF), failures, holdsWork);
    }

    Search withFailure(Failure failure) {
        var all = Stream.concat(failures.stream(), Stream.of(failure)).toList();
        return new Search(deadline, preferenceUntil, INITIAL_BACKOFF, all, holdsWork);
    }

    /** Gives another chance to the standbys whose failure did not interrupt the work. */
    Search withoutHarmlessFailures() {
        var interruptions = failures.stream().filter(Failure::drained).toList();
        return new Search(deadline, preferenceUntil, backoff, interruptions, holdsWork);
    }

    Search holdingWork() {
        return new Search(deadline, preferenceUntil, backoff, failures, /* holdsWork= */ true);
    }
}
