package io.incumbent.election.handover;

import io.incumbent.election.StopLimit;
import io.incumbent.election.TermWork;
import io.incumbent.election.eligibility.Advertisement;
import io.incumbent.election.eligibility.Eligibility;
import io.incumbent.election.eligibility.Eligibility.Source;
import io.incumbent.election.eligibility.Ineligibility;
import io.incumbent.election.handover.HandoverCommand.Reply;
import io.incumbent.election.protocol.Event;
import io.incumbent.election.store.ClaimPreparation;
import io.incumbent.election.store.ElectionStores;
import io.incumbent.election.store.Notification.HandoverMessage;
import io.incumbent.election.store.StoreCalls.CallKind;
import io.incumbent.election.store.Threads;
import io.incumbent.platform.config.InstanceIdentity;
import io.incumbent.platform.logging.Log;
import io.incumbent.platform.logging.LogMessage;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/**
 * Performs the I/O for each {@link HandoverCommand} without blocking, and reports the results as events. This class is
 * not thread-safe: {@link HandoverDriver} makes one call at a time.
 */
final class HandoverExecutor {

    // Operators set log levels by category, so all handover messages use the same one.
    private static final Log LOG = Log.of(Handover.class);

    private static final TermWork NO_WORK = new TermWork() {
        @Override
        public Optional<CompletionStage<?>> drain(StopLimit limit) {
            return Optional.empty();
        }

        @Override
        public void resume() {}
    };

    private final InstanceIdentity identity;
    private final Threads threads;
    private final Advertisement advertisement;
    private final Eligibility eligibility;
    private final Consumer<Event> inbox;
    private final ElectionStores stores;
    private final ClaimPreparation preparation;
    private final Consumer<Runnable> announceDeparture;
    private final Consumer<HandoverEvent> results;
    private final Map<Long, Consumer<Reply>> callbacks = new HashMap<>();
    private long lastRequestId;
    private TermWork work = NO_WORK;

    /**
     * @param inbox receives events for the election
     * @param announceDeparture publishes in Redis that this instance has left the election, and then runs its argument
     * @param results receives the results of commands, on any thread
     */
    HandoverExecutor(
            InstanceIdentity identity,
            Threads threads,
            Advertisement advertisement,
            Consumer<Event> inbox,
            ElectionStores stores,
            ClaimPreparation preparation,
            Consumer<Runnable> announceDeparture,
            Consumer<HandoverEvent> results) {
        this.identity = identity;
        this.threads = threads;
        this.advertisement = advertisement;
        this.eligibility = advertisement.eligibility();
        this.inbox = inbox;
        this.stores = stores;
        this.preparation = preparation;
        this.announceDeparture = announceDeparture;
        this.results = results;
    }

    void setWork(TermWork work) {
        this.work = work;
    }

    /** Returns a new request ID. The {@link Reply} with that ID is passed to the callback. */
    long expectReply(Consumer<Reply> callback) {
        callbacks.put(++lastRequestId, callback);
        return lastRequestId;
    }

    void execute(HandoverCommand command) {
        switch (command) {
            case HandoverCommand.MarkShuttingDown _ ->
                eligibility.report(Source.SHUTDOWN, Optional.of(new Ineligibility.ShuttingDown()));
            case HandoverCommand.MarkSteppingDown(var steppingDown) -> {
                if (steppingDown) {
                    eligibility.reportQuietly(Source.HANDOVER, Optional.of(new Ineligibility.SteppingDown()));
                } else {
                    advertisement.setHandoverMessage(Optional.empty());
                    eligibility.report(Source.HANDOVER, Optional.empty());
                }
            }
            case HandoverCommand.Resend(var message) -> {
                stores.publish(message);
                if (advertisement.setHandoverMessage(Optional.of(message.text()))) {
                    inbox.accept(new Event.Tick());
                }
            }
            case HandoverCommand.ListStandbys(var term, var sentAt) ->
                stores.submit(
                        CallKind.TERM,
                        () -> stores.terms().announceStepDown(term),
                        standbys -> results.accept(new HandoverEvent.StandbysListed(sentAt, standbys)));
            case HandoverCommand.Publish(var notification) -> stores.publish(notification);
            case HandoverCommand.DrainWork(var limit) -> startDrain(work, limit);
            case HandoverCommand.ResumeWork _ -> work.resume();
            case HandoverCommand.StepDown(var event, var successor) -> {
                LOG.info(LogMessage.of("stepping down").with("successor", successor.orElse("none")));
                inbox.accept(event);
            }
            case HandoverCommand.StopElection _ -> inbox.accept(new Event.StopRequested());
            case HandoverCommand.WriteHeartbeat _ -> writeHeartbeat();
            case HandoverCommand.PrepareClaim(var request) -> prepareClaim(request);
            case Reply reply ->
                Objects.requireNonNull(callbacks.remove(reply.id())).accept(reply);
            case HandoverCommand.LogAwaitingStandby(var limit) ->
                LOG.info(LogMessage.of("shutdown requested; keeping leadership until a standby is available."
                                + " Send SIGTERM or SIGINT again to stop waiting.")
                        .with("atMostMs", limit.toMillis()));
            case HandoverCommand.LogLongWait(var phase) -> LOG.info("still waiting for " + phase.waitingFor());
            case HandoverCommand.LogTimeout(var phase) -> {
                var message = "timed out waiting for " + phase.waitingFor();
                if (phase instanceof Phase.SteppingDown || phase instanceof Phase.Leaving) {
                    LOG.warn(message);
                } else {
                    LOG.info(message);
                }
            }
        }
    }

    /** Tests everything that a new leader needs: its eligibility, the lease store and a new login to PostgreSQL. */
    private void prepareClaim(HandoverMessage request) {
        stores.attempt(CallKind.LEASE_READ, () -> stores.lease().probe(stores.callTimeout()), reachable -> {
            if (reachable && eligibility.current().maySucceed()) {
                preparation.start(prepared -> onClaimPrepared(request, prepared));
            } else {
                onClaimPrepared(request, /* prepared= */ false);
            }
        });
    }

    private void onClaimPrepared(HandoverMessage request, boolean prepared) {
        results.accept(new HandoverEvent.ClaimPrepared(
                request, prepared && eligibility.current().maySucceed()));
        inbox.accept(new Event.Tick()); // The election loop has to schedule the next poll.
    }

    private void startDrain(TermWork termWork, StopLimit limit) {
        try {
            threads.execute(() -> drain(termWork, limit));
        } catch (RuntimeException | Error e) {
            LOG.error(LogMessage.of("cannot start a thread to drain the work, so the handover is abandoned"), e);
            results.accept(new HandoverEvent.DrainFinished(false));
        }
    }

    /** Drains the work and reports one result. After {@code DrainOverdue}, it also reports when the work stops. */
    private void drain(TermWork termWork, StopLimit limit) {
        boolean succeeded = false;
        Optional<CompletionStage<?>> overdueStop = Optional.empty();
        try {
            overdueStop = termWork.drain(limit);
            succeeded = true;
        } catch (InterruptedException | RuntimeException e) {
            LOG.error(LogMessage.of("cannot drain the work in progress, so the handover is abandoned"), e);
        } finally {
            results.accept(
                    overdueStop.isPresent()
                            ? new HandoverEvent.DrainOverdue()
                            : new HandoverEvent.DrainFinished(succeeded));
        }
        overdueStop.ifPresent(stopped -> {
            var _ = stopped.thenRun(() ->
                    threads.schedule(Duration.ZERO, () -> results.accept(new HandoverEvent.OverdueWorkStopped())));
        });
    }

    /** Announces the departure and writes the final heartbeat in parallel, and reports when both have completed. */
    private void writeHeartbeat() {
        var written = new HandoverEvent.HeartbeatWritten();
        if (identity.isRegistered()) {
            var pending = new AtomicInteger(2);
            Runnable onComplete = () -> {
                if (pending.decrementAndGet() == 0) {
                    results.accept(written);
                }
            };
            announceDeparture.accept(onComplete);
            stores.attempt(CallKind.TERM, stores.terms()::writeHeartbeat, _ -> onComplete.run());
        } else {
            results.accept(written);
        }
    }
}
