package io.incumbent.election.handover;

import io.incumbent.election.EndReason;
import io.incumbent.election.ProgramExitListener;
import io.incumbent.election.Term;
import io.incumbent.election.TermWork;
import io.incumbent.election.eligibility.Advertisement;
import io.incumbent.election.handover.HandoverCommand.Reply;
import io.incumbent.election.loop.CurrentRole;
import io.incumbent.election.loop.NotificationListener;
import io.incumbent.election.loop.Releases;
import io.incumbent.election.loop.TransitionListener;
import io.incumbent.election.protocol.Event;
import io.incumbent.election.protocol.Role;
import io.incumbent.election.protocol.Step;
import io.incumbent.election.protocol.Timing;
import io.incumbent.election.store.ClaimPreparation;
import io.incumbent.election.store.ElectionStores;
import io.incumbent.election.store.Notification;
import io.incumbent.election.store.Notification.HandoverMessage;
import io.incumbent.election.store.Threads;
import io.incumbent.platform.config.InstanceIdentity;
import io.incumbent.platform.logging.Log;
import io.incumbent.platform.logging.LogMessage;
import io.incumbent.platform.time.Deadline;
import io.incumbent.platform.time.Ticker;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * Hands leadership over to a standby, as the package documentation describes. {@link HandoverMachine} makes all
 * decisions. {@link HandoverDriver} feeds it events, and {@link HandoverExecutor} executes its commands. This class is
 * their interface to the rest of the instance.
 */
public final class Handover implements TransitionListener, NotificationListener, ProgramExitListener {

    private static final Log LOG = Log.of(Handover.class);

    private final Timing timing;
    private final Ticker ticker;
    private final CurrentRole currentRole;
    private final ElectionStores stores;
    private final HandoverDriver driver;
    private final Threads threads;
    private final Releases releases;
    private final CompletableFuture<Boolean> waitsCanceled = new CompletableFuture<>();

    /** The end of this instance's latest validity period. Its term expires soon afterward, even without a release. */
    private volatile Deadline trustedUntil;

    public Handover(
            InstanceIdentity identity,
            Timing timing,
            Ticker ticker,
            Threads threads,
            CurrentRole currentRole,
            Advertisement advertisement,
            Consumer<Event> inbox,
            ElectionStores stores,
            ClaimPreparation preparation,
            Releases releases,
            Consumer<Runnable> announceDeparture) {
        this.timing = timing;
        this.ticker = ticker;
        this.currentRole = currentRole;
        this.stores = stores;
        this.threads = threads;
        this.releases = releases;
        var executor = new HandoverExecutor(
                identity, threads, advertisement, inbox, stores, preparation, announceDeparture, this::handle);
        this.driver = new HandoverDriver(identity, timing, ticker, threads, currentRole, executor);
        this.trustedUntil = new Deadline(ticker.nanos());
    }

    /**
     * Sets the work to drain and the readiness timeout for future handovers.
     *
     * @param work the work to drain before the leader steps down
     * @param readinessTimeout how long a load balancer may take to probe the successor's readiness, or zero if traffic
     *     is not routed by readiness
     */
    public void initialize(TermWork work, Duration readinessTimeout) {
        driver.initialize(work, readinessTimeout);
    }

    /**
     * Shuts down gracefully by stepping down, if this instance is the leader, and then leaving the election. No further
     * nomination is accepted. If one has already been accepted, this instance first becomes the leader and then hands
     * over to another standby. If the work cannot be drained, this instance stays in the election until
     * {@link #leaveElection} is called.
     *
     * @param stepDownDelay how long a leader keeps leadership before it looks for a standby
     * @param successorTimeout how long to wait for a standby and for the stores to confirm the release, or empty to
     *     wait one renew interval plus two call timeouts
     * @return whether this instance was the leader
     */
    public boolean shutDown(Duration stepDownDelay, Optional<Duration> successorTimeout) throws InterruptedException {
        var request = StepDownRequest.shutdown(stepDownDelay, successorTimeout);
        var deadline = Deadline.after(stepDownDelay.plus(request.searchTimeout(timing)), ticker.nanos());
        boolean wasLeader = stepDownAndWait(request).wasLeader();
        awaitReleases(deadline);
        return wasLeader;
    }

    /**
     * Delays the shutdown of a former leader while its {@link Releases} are retried. No other instance can retry them,
     * so the successor would otherwise have to wait for the term and the lease to expire. An instance that has not been
     * the leader recently does not wait.
     */
    private void awaitReleases(Deadline deadline) throws InterruptedException {
        var releasedOrCanceled = CompletableFuture.anyOf(releases.finished(), waitsCanceled);
        var remaining = deadline.earlier(trustedUntil).remaining(ticker.nanos());
        if (!releasedOrCanceled.isDone() && remaining.isPositive()) {
            LOG.warn(LogMessage.of("a store has not confirmed the release of leadership; retrying before the shutdown."
                            + " Send SIGTERM or SIGINT again to stop waiting.")
                    .with("atMostMs", remaining.toMillis()));
            var _ = threads.await(releasedOrCanceled, remaining);
        }
    }

    /**
     * Leaves the election immediately, releasing the lease and the term if they are held. Returns when that is done, or
     * when the combined timeouts of all steps have elapsed.
     */
    public void leaveElection() throws InterruptedException {
        var _ = driver.submitAndWait(HandoverEvent.LeaveRequested::new);
    }

    @Override
    public void cancelWaits() {
        handle(new HandoverEvent.WaitsCanceled());
        waitsCanceled.complete(true);
    }

    @Override
    public void onProgramExit(Term term) throws InterruptedException {
        cancelWaits();
        var _ = stepDownAndWait(StepDownRequest.exited(term));
    }

    /** Starts ending a term whose application session has ended, without waiting for a standby. */
    public void onSessionEnded(Term term, EndReason reason) {
        stepDown(StepDownRequest.sessionEnded(term, reason), _ -> {});
    }

    @Override
    public void onNotification(Notification notification) {
        handle(new HandoverEvent.Notified(notification));
    }

    @Override
    @SuppressWarnings("ReferenceEquality") // The comparison by identity is intended.
    public void onTransition(Role before, Event event, Step step, long now) {
        if (step.role() instanceof Role.Leader leader) {
            trustedUntil = leader.trustedUntil();
        }
        if (step.role() != before) {
            driver.onRoleChanged();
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
        return driver.state().phase() instanceof Phase.AwaitingReply awaiting
                ? Optional.of(awaiting.request().successor())
                : Optional.empty();
    }

    /**
     * If this instance expects a notification, returns the time at which it is overdue and PostgreSQL must be polled
     * instead. A leader expects its successor's reply, and a nominee expects the release of the term.
     */
    Optional<Deadline> notificationOverdueAt() {
        if (driver.state().phase() instanceof Phase.AwaitingReply awaiting) {
            return Optional.of(Deadline.after(HandoverMachine.RESEND_INTERVAL, awaiting.sentAt()));
        }
        return validNomination().map(accepted -> Deadline.after(HandoverMachine.RESEND_INTERVAL, accepted.at()));
    }

    private Optional<Nominee.Accepted> validNomination() {
        return driver.state()
                .nominee()
                .accepted()
                .filter(accepted -> accepted.isValid(currentRole.get(), ticker.nanos()));
    }

    void cancelPendingFailback() {
        handle(new HandoverEvent.FailbackCanceled());
    }

    /** Starts a handover, or queues it if another one is in progress. The callback must not block. */
    void stepDown(StepDownRequest request, Consumer<Reply> callback) {
        driver.submit(id -> new HandoverEvent.Requested(id, request), callback);
    }

    /** Performs a handover, after waiting for any handover in progress to finish. */
    private Reply stepDownAndWait(StepDownRequest request) throws InterruptedException {
        return driver.submitAndWait(id -> new HandoverEvent.Requested(id, request));
    }

    private void handle(HandoverEvent event) {
        driver.handle(event);
    }
}
