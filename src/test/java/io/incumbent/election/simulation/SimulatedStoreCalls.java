package io.incumbent.election.simulation;

import io.incumbent.election.protocol.LeaseResponse;
import io.incumbent.election.protocol.ReadResponse;
import io.incumbent.election.protocol.Role;
import io.incumbent.election.protocol.TermResponse;
import io.incumbent.election.protocol.VerifyResponse;
import io.incumbent.election.store.UnmonitoredCalls;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.function.Consumer;

/**
 * Sends the store calls of one instance over the simulated network. A call executes when it arrives at the store, and
 * executes again if it is duplicated.
 */
final class SimulatedStoreCalls implements UnmonitoredCalls {

    private final Simulation simulation;
    private final SimulatedInstance instance;
    private final RequestRateChecker requestRate;
    private Optional<BlockedRenewals> blocked = Optional.empty();
    private boolean deliversDuplicate;

    SimulatedStoreCalls(Simulation simulation, SimulatedInstance instance, RequestRateChecker requestRate) {
        this.simulation = simulation;
        this.instance = instance;
        this.requestRate = requestRate;
    }

    @Override
    public <T> void submit(CallKind callKind, Duration timeout, Callable<T> call, Consumer<Optional<T>> callback) {
        // Each grant to a bid that is stepping down is released, and only this network can deliver a grant twice.
        if (!(deliversDuplicate && callKind == CallKind.LEASE)) {
            requestRate.recordRequest(callKind, () -> instance.role().toString());
        }
        send(callKind, timeout, call, callback);
    }

    @Override
    public void check(CallKind callKind, Duration timeout, Runnable call, Consumer<Optional<String>> callback) {
        if (instance.role() instanceof Role.Leader) { // A leader tests its access only once, before it exits.
            requestRate.recordRequest(callKind, () -> instance.role().toString());
        } else {
            requestRate.recordAccessTest(callKind.target(), instance.timing().renewInterval(), instance.now());
        }
        send(
                callKind,
                timeout,
                Executors.callable(call, true),
                response -> callback.accept(response.isPresent() ? Optional.empty() : Optional.of("timeout")));
    }

    private <T> void send(CallKind callKind, Duration timeout, Callable<T> call, Consumer<Optional<T>> callback) {
        var store = switch (callKind.target()) {
            case LEASE -> instance.leaseStore();
            case TERM, READ_BACK -> SimulatedNetwork.Store.POSTGRESQL;
        };
        var handler = new ResponseHandler<>(callback);
        simulation
                .network()
                .<Optional<T>>sendRequest(
                        instance,
                        store,
                        timeout,
                        reply -> executeUnlessBlocked(callKind, call, reply),
                        handler,
                        () -> handler.accept(Optional.empty()));
    }

    /**
     * Forwards late and duplicate responses to the election. The production transport drops them, but the protocol must
     * be correct even if they are delivered.
     */
    private final class ResponseHandler<T> implements Consumer<Optional<T>> {

        private final Consumer<Optional<T>> callback;
        private boolean responded;
        private boolean succeeded;

        ResponseHandler(Consumer<Optional<T>> callback) {
            this.callback = callback;
        }

        @Override
        public void accept(Optional<T> response) {
            if (!responded
                    || response.filter(ResponseHandler::isElectionResponse).isPresent()) {
                responded = true;
                deliversDuplicate = succeeded;
                succeeded |= response.isPresent();
                callback.accept(response);
                deliversDuplicate = false;
            }
        }

        private static boolean isElectionResponse(Object response) {
            return response instanceof LeaseResponse
                    || response instanceof TermResponse
                    || response instanceof ReadResponse
                    || response instanceof VerifyResponse;
        }
    }

    void block(BlockedRenewals renewals) {
        simulation.log(instance.toString(), renewals::toString);
        blocked = Optional.of(renewals);
    }

    private <T> void executeUnlessBlocked(CallKind kind, Callable<T> call, Consumer<Optional<T>> reply) {
        if (blocked.isEmpty() || blocked.get().kind() != kind) {
            execute(call, reply);
            return;
        }
        switch (blocked.get().symptom()) {
            case ERROR -> reply.accept(Optional.empty());
            case TIMEOUT -> {}
            case UNCONFIRMED -> execute(call, _ -> {});
        }
    }

    private <T> void execute(Callable<T> call, Consumer<Optional<T>> reply) {
        try {
            reply.accept(Optional.of(call.call()));
        } catch (SimulatedFenceLock.LockHeldException lockHeld) {
            lockHeld.lock()
                    .runExclusively(
                            lockHeld.timeout(), () -> execute(call, reply), () -> reply.accept(Optional.empty()));
        } catch (CallFailed _) {
            reply.accept(Optional.empty());

        } catch (Exception e) {
            throw new AssertionError("a simulated store may fail only by not responding", e);
        }
    }

    /** Thrown by a simulated store to fail a call immediately. */
    static final class CallFailed extends RuntimeException {
        private static final long serialVersionUID = 1;
    }
}
