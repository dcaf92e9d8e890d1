package io.incumbent.election.handover;

import io.incumbent.election.ProgramFailover;
import io.incumbent.election.Term;
import io.incumbent.election.eligibility.Advertisement;
import io.incumbent.election.eligibility.Eligibility;
import io.incumbent.election.eligibility.Ineligibility;
import io.incumbent.election.loop.PollListener;
import io.incumbent.election.loop.StoreAccess;
import io.incumbent.election.protocol.Role;
import io.incumbent.election.protocol.Timing;
import io.incumbent.election.store.Poll;
import io.incumbent.election.store.Rank;
import io.incumbent.election.store.Threads;
import io.incumbent.platform.logging.Log;
import io.incumbent.platform.logging.LogMessage;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Decides where a program can continue after it has failed on this instance. This class is thread-safe. */
public final class FailedProgram implements ProgramFailover, PollListener {

    private static final Log LOG = Log.of(FailedProgram.class);

    private final Advertisement advertisement;
    private final Timing timing;
    private final StoreAccess access;
    private final Threads threads;
    private final Handover handover;

    private volatile Poll.Peers peers = Poll.Peers.NONE;

    public FailedProgram(
            Advertisement advertisement, Timing timing, StoreAccess access, Threads threads, Handover handover) {
        this.advertisement = advertisement;
        this.timing = timing;
        this.access = access;
        this.threads = threads;
        this.handover = handover;
    }

    @Override
    public void onPoll(Poll poll, Role role, long sentAt) {
        peers = poll.peers();
    }

    @Override
    public boolean mayRejoin() {
        return advertisement.eligibility().current().mayRejoin();
    }

    @Override
    public void reportMissingProgram(Optional<String> problem) {
        advertisement.eligibility().report(Eligibility.Source.PROGRAM, problem.map(Ineligibility.ProgramMissing::new));
    }

    @Override
    public CompletionStage<Boolean> testLogin() {
        return access.testBoth();
    }

    /**
     * A restarted instance lets better standbys bid first. It wins nevertheless if they do not hear of the release, as
     * while the group uses both lease stores.
     */
    @Override
    public CompletionStage<Boolean> offerTerm(Term term) {
        var successor = standbyThatCanStart();
        if (successor.isEmpty()) {
            return CompletableFuture.completedStage(false);
        }
        var handedOver = new CompletableFuture<Boolean>();
        var request = StepDownRequest.delayedStart(term, successor.get());
        threads.schedule(
                Duration.ZERO,
                () -> handover.stepDown(request, reply -> {
                    if (reply.failure().isEmpty()) {
                        LOG.warn(LogMessage.of(
                                        "gave up leadership because the program has recently failed on this instance")
                                .with("term", term));
                    }
                    handedOver.complete(reply.failure().isEmpty());
                }));
        return handedOver;
    }

    /** A standby with a restart delay does not qualify, or work that fails everywhere would keep changing hosts. */
    private Optional<String> standbyThatCanStart() {
        var order = Rank.order(timing.renewInterval());
        var known = peers;
        var own = advertisement.rank(known.work());
        return known.standbys().entrySet().stream()
                .filter(it -> order.compare(it.getValue(), own) > 0)
                .filter(it -> !it.getValue().failures().restartDelay().isPositive())
                .max(Map.Entry.comparingByValue(order))
                .map(Map.Entry::getKey);
    }
}
