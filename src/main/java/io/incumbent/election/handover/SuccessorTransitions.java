package io.incumbent.election.handover;

import io.incumbent.election.store.Notification;
import io.incumbent.election.store.Notification.HandoverMessage;
import io.incumbent.election.store.Notification.HandoverMessage.Kind;
import io.incumbent.election.store.TermStore.Standbys;
import io.incumbent.platform.time.Deadline;
import java.util.Optional;

/**
 * The handover rules that find a successor, ask it to prepare, nominate it, and move on to another if it fails. If
 * none is found, the leader steps down anyway for a <em>mandatory</em> request, and otherwise rejects the request.
 */
record SuccessorTransitions(HandoverMachine machine, DraftStep draft, long now) {

    Search newSearch() {
        return new Search(
                /* deadline= */ draft.after(draft.request().searchTimeout(machine.timing())),
                /* preferenceUntil= */ draft.after(machine.timing().renewInterval()));
    }

    void startSearch() {
        var search = newSearch();
        if (canQuery() && !search.deadline().hasPassed(now)) {
            query(search);
        } else {
            endSearchWithoutSuccessor(search);
        }
    }

    private boolean canQuery() {
        return draft.leadership().isPresent() && draft.isVerifiedLeader() && !draft.skipsWaits();
    }

    private void query(Search search) {
        draft.emit(new HandoverCommand.ListStandbys(
                draft.leadership().orElseThrow().term(), now));
        draft.phase = new Phase.Querying(search, now, draft.after(machine.responseTimeout()));
    }

    /** A failed query says nothing about the standbys, so it never ends the search. */
    void onStandbysListed(Search search, Optional<Standbys> standbys) {
        var choice = standbys.map(listed ->
                        search.choose(listed, draft.request(), machine.timing().renewInterval(), now))
                .orElse(new Search.Choice(Optional.empty(), false));
        if (choice.conclusive()) {
            endSearch(search, choice.successor(), /* queryFailed= */ false);
            return;
        }
        draft.leadership().ifPresent(record -> draft.publish(new Notification.StepDownAnnounced(record.bid())));
        var retryAt = draft.after(search.backoff()).earlier(search.deadline());
        draft.phase = new Phase.AwaitingStandby(search, choice.successor(), standbys.isEmpty(), retryAt);
    }

    void retry(Phase.AwaitingStandby awaiting) {
        var search = awaiting.search();
        boolean expired = search.deadline().hasPassed(now);
        if (expired) {
            draft.logTimeout();
        }
        if (expired || !canQuery()) {
            endSearch(search, awaiting.fallback(), awaiting.queryFailed());
            return;
        }
        var next = search.withLongerBackoff();
        boolean mandatory = draft.request().mandatory();
        boolean reachesMaxBackoff = next.hasMaxBackoff() && !search.hasMaxBackoff();
        if (mandatory && reachesMaxBackoff && search.failures().isEmpty()) {
            draft.emit(new HandoverCommand.LogAwaitingStandby(draft.request().searchTimeout(machine.timing())));
        }
        // A standby that failed earlier is better than stepping down without a successor. Once the backoff is at its
        // maximum, a mandatory request therefore retries those standbys, unless the work was drained for them.
        query(mandatory && search.hasMaxBackoff() ? next.withoutHarmlessFailures() : next);
    }

    void endSearchWithoutSuccessor(Search search) {
        endSearch(search, Optional.empty(), /* queryFailed= */ false);
    }

    /**
     * Asks the successor to prepare if possible, so that the work is not interrupted for a standby that cannot take
     * over. Otherwise, this drains the work or rejects the request.
     */
    private void endSearch(Search search, Optional<String> successor, boolean queryFailed) {
        boolean mandatory = draft.request().mandatory();
        boolean canStepDown = draft.leadership().isPresent() && (successor.isPresent() || mandatory);
        if (successor.isPresent() && canQuery() && !isOutOfTime(search)) {
            var giveUpAt = draft.after(machine.preparationTimeout());
            send(search, Kind.PREPARE, successor.get(), mandatory ? giveUpAt.earlier(search.deadline()) : giveUpAt);
        } else if (draft.request().isShutdown() || canStepDown) {
            drainOrNominate(search, successor);
        } else if (queryFailed) {
            reject(search, "PostgreSQL did not respond to the query for standbys");
        } else if (search.failures().isEmpty()) {
            reject(search, draft.request().noStandbyReason());
        } else {
            reject(search, search.failures().getLast().reason());
        }
    }

    private void drainOrNominate(Search search, Optional<String> successor) {
        if (search.holdsWork()) {
            nominate(search, successor.orElseThrow());
        } else {
            draft.drain(search, successor);
        }
    }

    private void reject(Search search, String reason) {
        if (search.holdsWork()) {
            draft.emit(new HandoverCommand.ResumeWork());
        }
        draft.finish(reason);
    }

    void nominate(Search search, String successor) {
        send(search, Kind.NOMINATED, successor, draft.after(machine.acceptanceTimeout()));
    }

    /** Returns whether the request is mandatory and must now proceed, with or without a successor. */
    private boolean isOutOfTime(Search search) {
        return draft.request().mandatory()
                && (draft.skipsWaits() || search.deadline().hasPassed(now));
    }

    private void send(Search search, Kind kind, String successor, Deadline giveUpAt) {
        var message = new HandoverMessage(
                kind, successor, draft.leadership().orElseThrow().term(), ++draft.messageNumber);
        draft.publish(message);
        draft.phase =
                new Phase.AwaitingReply(search, message, now, giveUpAt, draft.after(HandoverMachine.RESEND_INTERVAL));
    }

    void onReply(Phase.AwaitingReply awaiting, HandoverMessage reply) {
        switch (reply.kind()) {
            case PREPARED -> drainOrNominate(awaiting.search(), Optional.of(reply.successor()));
            case ACCEPTED -> {
                if (machine.readinessTimeout().isPositive()) {
                    draft.phase =
                            new Phase.AwaitingRouting(awaiting.request(), draft.after(machine.readinessTimeout()));
                } else {
                    draft.stepDownFor(reply);
                }
            }
            // READY implies ACCEPTED, which may have been lost or may arrive later.
            case READY -> draft.stepDownFor(reply);
            case DECLINED -> onSuccessorFailed(awaiting, "is not eligible or cannot connect to the stores");
            case PREPARE, NOMINATED -> {}
        }
    }

    void onReplyOverdue(Phase.AwaitingReply awaiting) {
        if (awaiting.giveUpAt().hasPassed(now)) {
            draft.logTimeoutThen(() -> onSuccessorFailed(awaiting, "did not respond"));
        } else {
            draft.emit(new HandoverCommand.Resend(awaiting.request()));
            var resendAt = draft.after(HandoverMachine.RESEND_INTERVAL).earlier(awaiting.giveUpAt());
            draft.phase = new Phase.AwaitingReply(
                    awaiting.search(), awaiting.request(), awaiting.sentAt(), awaiting.giveUpAt(), resendAt);
        }
    }

    /** Looks for another standby. Unless the request is mandatory, one more query is sent even after the deadline. */
    private void onSuccessorFailed(Phase.AwaitingReply awaiting, String problem) {
        var failed = awaiting.request().successor();
        var search = awaiting.search()
                .withFailure(new Search.Failure(failed, failed + " " + problem, awaiting.isNomination()));
        if (awaiting.isNomination() && isOutOfTime(search)) {
            // No search follows, so do not restart the work.
            draft.stepDown(awaiting.request().term(), Optional.empty());
            return;
        }
        if (awaiting.isNomination() && !search.holdsWork()) {
            draft.emit(new HandoverCommand.ResumeWork());
        }
        if (canQuery() && !isOutOfTime(search)) {
            query(search);
        } else {
            endSearchWithoutSuccessor(search);
        }
    }
}
