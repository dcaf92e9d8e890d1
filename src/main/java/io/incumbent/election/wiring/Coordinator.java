package io.incumbent.election.wiring;

import io.incumbent.election.FencedResult;
import io.incumbent.election.FencedWork;
import io.incumbent.election.LeaderRecord;
import io.incumbent.election.Leadership;
import io.incumbent.election.LeadershipState;
import io.incumbent.election.Term;
import io.incumbent.election.fence.Fence;
import io.incumbent.election.handover.Handover;
import io.incumbent.election.loop.ElectionLoop;
import io.incumbent.election.loop.Inbox;
import io.incumbent.election.loop.LoopHealth;
import io.incumbent.election.store.StoreCalls.Store;
import io.incumbent.election.wiring.ElectionFactory.ElectionComponents;
import io.incumbent.platform.config.InstanceIdentity;
import io.incumbent.platform.loop.Loops;
import io.incumbent.platform.time.Ticker;
import jakarta.inject.Singleton;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Implements {@link Leadership} for this instance, and owns the thread of the election. See {@link Handover} for how a
 * leader steps down.
 */
@Singleton
public final class Coordinator implements Leadership, LoopHealth {

    private final ElectionComponents election;
    private final InstanceIdentity identity;
    private final Ticker ticker;
    private final Fence fence;
    private final ElectionLoop loop;

    Coordinator(
            ElectionComponents election,
            InstanceIdentity identity,
            Ticker ticker,
            Fence fence,
            Inbox inbox,
            Loops loops) {
        this.election = election;
        this.identity = identity;
        this.ticker = ticker;
        this.fence = fence;
        this.loop = new ElectionLoop(election.driver(), identity, ticker, inbox, loops);
    }

    @Override
    public Optional<Term> term() {
        return election.currentRole().verifiedRecord().map(LeaderRecord::term);
    }

    @Override
    public LeadershipState state() {
        return election.state().read();
    }

    @Override
    public LeadershipState recordAndGetState() {
        var state = state();
        election.directory().recordValidityPeriod(state.trustedFor());
        return state;
    }

    @Override
    public boolean reportReadyAsSuccessor() {
        boolean nominated = election.handover().isNominated();
        if (nominated) {
            election.handoverWindow().open(ticker.nanos());
            election.handover().reportReady();
        }
        return nominated;
    }

    @Override
    public boolean isHandingOver() {
        return election.handoverWindow().isOpen(election.currentRole().get(), ticker.nanos())
                || election.handover().isNominated();
    }

    @Override
    public CompletionStage<Boolean> confirm(Term term) {
        return election.currentRole()
                .verifiedRecord()
                .filter(record -> record.term().equals(term))
                .map(election.confirmation()::confirm)
                .orElseGet(() -> CompletableFuture.completedStage(false));
    }

    @Override
    public <T> FencedResult<T> runFenced(FencedWork<T> work) {
        return fence.run(election.currentRole()::verifiedRecord, work);
    }

    @Override
    public Duration sinceLastIteration() {
        return loop.sinceLastIteration();
    }

    @Override
    public boolean isRegistered() {
        return identity.isRegistered();
    }

    @Override
    public Optional<Duration> databaseUnresponsiveFor() {
        return election.stores()
                .calls()
                .status(Store.POSTGRES)
                .filter(status -> !status.reachable())
                .map(status -> Duration.between(status.since(), Instant.now()));
    }

    public void start() {
        loop.start();
    }

    /**
     * Returns a stage that completes when the database is ready and this instance has joined the election. Dependent
     * actions may run on the election thread, so they must not block.
     */
    public CompletionStage<Void> joined() {
        return election.driver().joined();
    }

    /** Stops the thread of the election loop, and the subscription to notifications. */
    public void close() {
        loop.close();
        election.subscription().close();
    }
}
