package io.incumbent.election.consent;

import io.incumbent.election.protocol.ConsentMailbox;
import io.incumbent.election.protocol.ConsentReply;
import io.incumbent.election.protocol.Event;
import io.incumbent.election.protocol.Event.TakeoverResult;
import io.incumbent.election.store.ClaimPreparation;
import io.incumbent.election.store.ConsentStore;
import io.incumbent.election.store.ElectionStores;
import io.incumbent.election.store.StoreCalls.CallKind;
import java.util.Optional;
import java.util.function.Consumer;

/** Performs the calls of the {@link ConsentMachine} without blocking, and delivers their results as events. */
public record ConsentCalls(
        ElectionStores stores, ConsentStore consents, ClaimPreparation preparation, Consumer<Event> inbox) {

    void start(ConsentMachine.Call call, long now) {
        switch (call) {
            case ConsentMachine.ReadMailbox(var reply) ->
                read(reply, mailbox -> inbox.accept(new Event.RequestRead(mailbox)));
            case ConsentMachine.TestTakeover() ->
                testTakeover(result -> inbox.accept(new Event.TakeoverTested(now, result)));
        }
    }

    void read(Optional<ConsentReply> reply, Consumer<Optional<ConsentMailbox>> onComplete) {
        stores.submit(CallKind.LEASE_READ, () -> consents.read(reply, stores.callTimeout()), onComplete);
    }

    /**
     * Tests what a takeover needs: a durable commit, a new login, and an unlocked row. The commit is a heartbeat,
     * because the regular polls commit asynchronously and succeed even while a synchronous replica is missing.
     */
    private void testTakeover(Consumer<TakeoverResult> onComplete) {
        stores.attempt(CallKind.TERM, stores.terms()::writeHeartbeat, committed -> {
            if (committed) {
                testLogin(onComplete);
            } else {
                onComplete.accept(TakeoverResult.FAILED);
            }
        });
    }

    private void testLogin(Consumer<TakeoverResult> onComplete) {
        preparation.start(prepared -> {
            if (prepared) {
                testRow(onComplete);
            } else {
                onComplete.accept(TakeoverResult.FAILED);
            }
        });
    }

    private void testRow(Consumer<TakeoverResult> onComplete) {
        stores.submit(
                CallKind.TERM_READ,
                () -> stores.terms().isRowLocked() ? TakeoverResult.ROW_LOCKED : TakeoverResult.POSSIBLE,
                result -> onComplete.accept(result.orElse(TakeoverResult.FAILED)));
    }
}
