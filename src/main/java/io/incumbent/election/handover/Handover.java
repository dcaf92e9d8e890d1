package io.incumbent.election.handover;

import io.incumbent.election.ProgramExitListener;
import io.incumbent.election.Term;
import io.incumbent.election.TermWork;
import io.incumbent.election.eligibility.Advertisement;
import io.incumbent.election.eligibility.Eligibility;
import io.incumbent.election.eligibility.Eligibility.Source;
import io.incumbent.election.eligibility.Ineligibility;
import io.incumbent.election.handover.HandoverCommand.Reply;
import io.incumbent.election.loop.CurrentRole;
import io.incumbent.election.loop.NotificationListener;
import io.incumbent.election.loop.TransitionListener;
import io.incumbent.election.protocol.Event;
import io.incumbent.election.protocol.Role;
import io.incumbent.election.protocol.Step;
import io.incumbent.election.protocol.Timing;
import io.incumbent.election.store.ClaimPreparation;
import io.incumbent.election.store.ElectionStores;
import io.incumbent.election.store.Notification;
import io.incumbent.election.store.Notification.HandoverMessage;
import io.incumbent.election.store.SerialExecutor;
import io.incumbent.election.store.StoreCalls.CallKind;
import io.incumbent.election.store.Threads;
import io.incumbent.platform.config.InstanceIdentity;
import io.incumbent.platform.logging.Log;
import io.incumbent.platform.logging.LogMessage;
import io.incumbent.platform.time.Deadline;
import io.incumbent.platform.time.Ticker;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.LongFunction;

/**
 * Hands leadership over to a standby. The leader keeps working until a standby has prepared to take over, then drains
 * its work and nominates that standby. If the nominee accepts, the leader steps down and names it as the successor.
 * Otherwise, the leader resumes its work and continues the search.
 *
 * <p>{@link HandoverMachine} makes all decisions. This class feeds it events, one at a time, and executes its commands.
 * An event is normally processed on the thread that reports it, so no thread switch delays the handover.
 *
 * <p>To find standbys, the leader records in PostgreSQL that it is stepping down and publishes a notification that the
 * other instances treat as a lease release. They bid immediately, are rejected by Redis, and read the term from
 * PostgreSQL with a statement that also confirms their availability.
 *
 * <p>A confirmation proves that the instance can currently reach both stores and is taking part in the election. A
 * heartbeat is weaker evidence, because it may be up to 30 seconds old by default. An instance that misses the
 * notification confirms with its next bid.
 *
 * <p>Requests and replies are notifications, too. One that is overdue is also stored in the sender's row in PostgreSQL,
 * where the recipient polls for it. A handover therefore works without notifications, but takes longer.
 */
public final class Handover implements TransitionListener, NotificationListener, ProgramExitListener {

    private static final Log LOG = Log.of(Handover.class);

    private static final TermWork NO_WORK = new TermWork() {
        @Override
        public void drain() {}

        @Override
        public void resume() {}
    };

    private final InstanceIdentity identity;
    private final Timing timing;
    private final Ticker ticker;
    private final Threads threads;
    private final CurrentRole currentRole;
    private final Advertisement advertisement;
    private final Eligibility eligibility;
    private final Consumer<Event> inbox;
    private final ElectionStores stores;
    private final ClaimPreparation preparation;
    private final SerialExecutor serial = new SerialExecutor();

    // Only tasks of the serial executor use the following fields, except that other threads read the state.
    private final Map<Long, Consumer<Reply>> callbacks = new HashMap<>();
    private volatile HandoverState state;
    private long lastRequestId;
    private Optional<Deadline> timer = Optional.empty();
    private Duration readinessTimeout = Duration.ZERO;
    private TermWork work = NO_WORK;

    public Handover(
            InstanceIdentity identity,
            Timing timing,
            Ticker ticker,
            Threads threads,
            CurrentRole currentRole,
            Advertisement advertisement,
            Consumer<Event> inbox,
            ElectionStores stores,
            ClaimPreparation preparation) {
        this.identity = identity;
        this.timing = timing;
        this.ticker = ticker;
        this.threads = threads;
        this.currentRole = currentRole;
        this.advertisement = advertisement;
        this.eligibility = advertisement.eligibility();
        this.inbox = inbox;
        this.stores = stores;
        this.preparation = preparation;
        this.state = HandoverState.initial(currentRole.get());
    }

    /**
     * Sets the work to drain and the readiness timeout for future handovers.
     *
     * @param work the work to drain before the leader steps down
     * @param readinessTimeout how long a load balancer may take to probe the successor's readiness, or zero if traffic
     *     is not routed by readiness
     */
    public void initialize(TermWork work, Duration readinessTimeout) {
        serial.execute(() -> {
            this.work = work;
            this.readinessTimeout = readinessTimeout;
        });
    }

    /**
     * Shuts down gracefully by stepping down, if this instance is the leader, and then leaving the election. No further
     * nomination is accepted. If one has already been accepted, this instance first becomes the leader and then hands
     * over to another standby. If the work cannot be drained, this instance stays in the election until
     * {@link #leaveElection} is called.
     *
     * @param stepDownDelay how long a leader keeps leadership before it looks for a standby
     * @param successorTimeout how long to wait for a standby, or empty to wait one renew interval plus two call
     *     timeouts
     * @return whether this instance was the leader
     */
    public boolean shutDown(Duration stepDownDelay, Optional<Duration> successorTimeout) throws InterruptedException {
        return stepDownAndWait(StepDownRequest.shutdown(stepDownDelay, successorTimeout))
                .wasLeader();
    }

    /**
     * Leaves the election immediately, releasing the lease and the term if they are held. Returns when that is done, or
     * when the combined timeouts of all steps have elapsed.
     */
    public void leaveElection() throws InterruptedException {
        var _ = submitAndWait(HandoverEvent.LeaveRequested::new);
    }

    @Override
    public void cancelWaits() {
        handle(new HandoverEvent.WaitsCanceled());
    }

    @Override
    public void onProgramExit(Term term) throws InterruptedException {
        cancelWaits();
        var _ = stepDownAndWait(StepDownRequest.exited(term));
    }

    /** Starts ending a term whose application session has ended, without waiting for a standby. */
    public void onSessionEnded(Term term) {
        stepDown(StepDownRequest.detached(term), _ -> {});
    }

    @Override
    public void onNotification(Notification notification) {
        handle(new HandoverEvent.Notified(notification));
    }

    /** Processes a new role on another thread, because the election thread may be releasing or claiming a term. */
    @Override
    public void onTransition(Role before, Event event, Step step, long now) {
        if (step.role() != before && state.dependsOnRole()) {
            threads.schedule(Duration.ZERO, () -> handle(new HandoverEvent.Tick()));
        }
    }

    /** Returns whether a leader is about to hand over to this instance; see {@link Nominee}. */
    public boolean isNominated() {
        return validNomination().isPresent();
    }

    /** Notifies the leader that a readiness probe has seen this instance as ready because of its nomination. */
    public void reportReady() {
        validNomination()
                .ifPresent(accepted -> stores.publish(accepted.nomination().reply(HandoverMessage.Kind.READY)));
    }

    /** Returns the standby whose reply this leader is waiting for. */
    Optional<String> awaitedSuccessor() {
        return state.phase() instanceof Phase.AwaitingReply awaiting
                ? Optional.of(awaiting.request().successor())
                : Optional.empty();
    }

    /**
     * Returns the time from which this instance has to poll for a message, because the notification is overdue. A
     * leader waits for a reply, and a nominee for the release.
     */
    Optional<Deadline> pollFrom() {
        if (state.phase() instanceof Phase.AwaitingReply awaiting) {
            return Optional.of(Deadline.after(HandoverMachine.RESEND_INTERVAL, awaiting.sentAt()));
        }
        return validNomination().map(accepted -> Deadline.after(HandoverMachine.RESEND_INTERVAL, accepted.at()));
    }

    private Optional<Nominee.Accepted> validNomination() {
        return state.nominee().accepted().filter(accepted -> accepted.isValid(currentRole.get(), ticker.nanos()));
    }

    /** Starts a handover, or queues it if another one is in progress. The callback must not block. */
    void stepDown(StepDownRequest request, Consumer<Reply> callback) {
        submit(id -> new HandoverEvent.Requested(id, request), callback);
    }

    /** Performs a handover, after waiting for any handover in progress to finish. */
    Reply stepDownAndWait(StepDownRequest request) throws InterruptedException {
        return submitAndWait(id -> new HandoverEvent.Requested(id, request));
    }

    private Reply submitAndWait(LongFunction<HandoverEvent> request) throws InterruptedException {
        var reply = new CompletableFuture<Reply>();
        submit(request, reply::complete);
        // The state machine limits each of its waits and replies to every request.
        return threads.await(reply, Deadline.MAX_DELAY).orElseThrow();
    }

    private void submit(LongFunction<HandoverEvent> request, Consumer<Reply> callback) {
        serial.execute(() -> {
            callbacks.put(++lastRequestId, callback);
            process(request.apply(lastRequestId));
        });
    }

    private void handle(HandoverEvent event) {
        serial.execute(() -> process(event));
    }

    /**
     * Applies an event to the latest role. The role is checked again afterward, because {@link #onTransition} may have
     * seen the previous state and ignored a change that matters to the new one.
     */
    private void process(HandoverEvent event) {
        applyRoleChanges();
        apply(event);
        applyRoleChanges();
        serial.execute(this::setTimer);
    }

    private void applyRoleChanges() {
        for (var role = currentRole.get(); role != state.role(); role = currentRole.get()) {
            apply(new HandoverEvent.RoleChanged(role));
        }
    }

    private void apply(HandoverEvent event) {
        // The instance ID can change until the instance has registered.
        var machine = new HandoverMachine(identity.instance(), timing, readinessTimeout);
        var step = machine.step(state, event, ticker.nanos());
        state = step.state();
        // Each command is a separate task, so that a failure does not skip the others.
        step.commands().forEach(command -> serial.execute(() -> execute(command)));
    }

    /** Schedules a tick for the deadline of the current phase, unless an earlier tick is already scheduled. */
    private void setTimer() {
        state.phase().wakeAt().ifPresent(wakeAt -> {
            var deadline = timer.map(wakeAt::earlier).orElse(wakeAt);
            if (!timer.equals(Optional.of(deadline))) {
                threads.schedule(deadline.remaining(ticker.nanos()), () -> serial.execute(() -> onTimer(deadline)));
                timer = Optional.of(deadline);
            }
        });
    }

    private void onTimer(Deadline deadline) {
        if (timer.equals(Optional.of(deadline))) {
            timer = Optional.empty();
        }
        process(new HandoverEvent.Tick());
    }

    private void execute(HandoverCommand command) {
        switch (command) {
            case HandoverCommand.MarkShuttingDown _ ->
                eligibility.report(Source.SHUTDOWN, Optional.of(new Ineligibility.ShuttingDown()));
            case HandoverCommand.MarkSteppingDown(var steppingDown)
            when steppingDown ->
                eligibility.reportQuietly(Source.HANDOVER, Optional.of(new Ineligibility.SteppingDown()));
            case HandoverCommand.MarkSteppingDown _ -> {
                advertisement.setHandoverMessage(Optional.empty());
                eligibility.report(Source.HANDOVER, Optional.empty());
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
                        standbys -> handle(new HandoverEvent.StandbysListed(sentAt, standbys)));
            case HandoverCommand.Publish(var notification) -> stores.publish(notification);
            case HandoverCommand.DrainWork _ -> startDrain(work);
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
            case HandoverCommand.LogTimeout(var phase)
            when phase instanceof Phase.SteppingDown || phase instanceof Phase.Leaving ->
                LOG.warn("timed out waiting for " + phase.waitingFor());
            case HandoverCommand.LogTimeout(var phase) -> LOG.info("timed out waiting for " + phase.waitingFor());
        }
    }

    /** Tests everything that a new leader needs: its eligibility, the lease store and a new login to PostgreSQL. */
    private void prepareClaim(HandoverMessage request) {
        stores.attempt(CallKind.LEASE_READ, () -> stores.lease().probe(stores.callTimeout()), reachable -> {
            if (reachable && eligibility.forSuccession().isEmpty()) {
                preparation.start(prepared -> onClaimPrepared(request, prepared));
            } else {
                onClaimPrepared(request, false);
            }
        });
    }

    private void onClaimPrepared(HandoverMessage request, boolean prepared) {
        handle(new HandoverEvent.ClaimPrepared(
                request, prepared && eligibility.forSuccession().isEmpty()));
        inbox.accept(new Event.Tick()); // The election loop has to schedule the next poll.
    }

    private void startDrain(TermWork termWork) {
        try {
            threads.execute(() -> drain(termWork));
        } catch (RuntimeException | Error e) {
            LOG.error(LogMessage.of("cannot start a thread to drain the work, so the handover is abandoned"), e);
            handle(new HandoverEvent.DrainFinished(false));
        }
    }

    private void drain(TermWork termWork) {
        boolean succeeded = false;
        try {
            termWork.drain();
            succeeded = true;
        } catch (InterruptedException | RuntimeException e) {
            LOG.error(LogMessage.of("cannot drain the work in progress, so the handover is abandoned"), e);
        } finally {
            handle(new HandoverEvent.DrainFinished(succeeded));
        }
    }

    private void writeHeartbeat() {
        var written = new HandoverEvent.HeartbeatWritten();
        if (identity.isRegistered()) {
            stores.attempt(CallKind.TERM, stores.terms()::writeHeartbeat, _ -> handle(written));
        } else {
            handle(written);
        }
    }
}
