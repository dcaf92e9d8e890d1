package io.incumbent.election.routing;

import io.incumbent.election.Leadership;
import io.incumbent.election.Term;
import io.incumbent.election.loop.LeadershipNotifier;
import io.incumbent.platform.kubernetes.ApiException;
import io.incumbent.platform.kubernetes.KubernetesFailure;
import io.incumbent.platform.logging.Log;
import io.incumbent.platform.logging.LogMessage;
import io.incumbent.platform.logging.OutageLog;
import io.incumbent.platform.loop.Loop;
import io.incumbent.platform.time.Backoff;
import io.incumbent.platform.time.Deadline;
import io.incumbent.platform.time.Ticker;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Keeps requests routed to this instance while it is the leader. The routing is written when the instance is elected,
 * and then reconciled periodically because other clients can change or delete it. The loop runs on its own thread, so
 * the election never waits for Kubernetes.
 */
final class RoutingLoop {

    /**
     * How long a stopping instance waits for a successor to take over the routing before it removes itself. The
     * successor may first have to wait for its pod to become Ready.
     */
    static final Duration HANDOVER_TIMEOUT = PodLabelWriter.READY_TIMEOUT.plusSeconds(1);

    /**
     * How long the cluster's Service proxies, such as kube-proxy, may keep sending requests to this pod after a routing
     * change. They sync about once per second (minSyncPeriod).
     */
    static final Duration PROPAGATION_DELAY = Duration.ofSeconds(1);

    /** How long after losing leadership an instance may still receive requests. */
    private static final Duration RECENT_LEADER_WINDOW = Duration.ofSeconds(10);

    private static final Duration HANDOVER_POLL_INTERVAL = Duration.ofMillis(100);

    /** The time limit for the entire handover of the routing, including the API requests. */
    private static final Duration STOP_TIMEOUT = HANDOVER_TIMEOUT.plusSeconds(2);

    /** An occasional write conflict is normal, so conflicts are logged only after this many failures in a row. */
    private static final int CONFLICT_LOG_THRESHOLD = 5;

    /** How often a standby checks its access to the Kubernetes API. */
    private static final Duration CHECK_INTERVAL = Duration.ofSeconds(30);

    /** An upper bound on the total duration of the requests in one iteration. */
    private static final Duration MAX_ITERATION_TIME = Duration.ofMinutes(5);

    private final Leadership leadership;
    private final LeadershipNotifier notifier;
    private final RoutingWriter writer;
    private final Optional<EventRecorder> eventRecorder;
    private final RoutingMeters meters;
    private final Loop loop;
    private final Ticker ticker;
    private final Duration interval;
    private final Backoff backoff = new Backoff(
            Duration.ofMillis(100),
            Duration.ofSeconds(2),
            () -> ThreadLocalRandom.current().nextLong());
    private final OutageLog outageLog = new OutageLog(
            Log.of(RoutingLoop.class),
            error -> ((ApiException) error).kind(),
            error -> LogMessage.of("cannot update Kubernetes routing, so requests may reach an instance"
                            + " that is not the leader")
                    .with("error", error.getMessage()),
            "Kubernetes routing can be updated again");
    private final Thread thread = Thread.ofPlatform().name("routing").daemon().unstarted(this::run);
    private volatile boolean stopping;

    /** The term that the election thread saw most recently. */
    private volatile Optional<Term> lastNotifiedTerm = Optional.empty();

    private Optional<Term> lastRecordedTerm = Optional.empty();
    private Optional<Deadline> recentLeaderDeadline = Optional.empty();
    private boolean writeAttempted;
    private int consecutiveFailures;

    /** @param interval how often the leader reconciles the routing */
    RoutingLoop(
            Leadership leadership,
            LeadershipNotifier notifier,
            RoutingWriter writer,
            Optional<EventRecorder> eventRecorder,
            RoutingMeters meters,
            Loop loop,
            Ticker ticker,
            Duration interval) {
        this.leadership = leadership;
        this.notifier = notifier;
        this.writer = writer;
        this.eventRecorder = eventRecorder;
        this.meters = meters;
        this.loop = loop;
        this.ticker = ticker;
        this.interval = interval;
    }

    void start() {
        notifier.subscribe(this::onLeadershipChange);
        thread.start();
    }

    private void onLeadershipChange() {
        var term = leadership.term();
        if (!term.equals(lastNotifiedTerm)) {
            lastNotifiedTerm = term;
            loop.wake();
        }
    }

    /**
     * Stops the loops after this instance has stepped down. Blocks until a successor has taken over the routing and the
     * Service proxies have applied the change, for at most {@link #STOP_TIMEOUT}.
     *
     * <p>This pod stays in the routing in the meantime and keeps serving requests as a standby would. If it removed
     * itself immediately, no pod would serve requests, and Service proxies might apply the empty routing first and pick
     * up the successor only a second later.
     */
    static void stopAll(List<RoutingLoop> routingLoops, Ticker ticker) throws InterruptedException {
        var deadline = Deadline.after(STOP_TIMEOUT, ticker.nanos());
        for (var routingLoop : routingLoops) {
            routingLoop.stopping = true;
            routingLoop.loop.wake();
        }
        for (var routingLoop : routingLoops) {
            var thread = routingLoop.thread;
            if (thread.isAlive() && !thread.join(deadline.remaining(ticker.nanos()))) {
                thread.interrupt();
            }
        }
    }

    private void run() {
        loop.run(() -> !stopping, () -> {
            var term = leadership.term();
            var delay = reconcile(term);
            recordTermChange(term); // This comes last because the routing is more urgent.
            loop.await(delay);
        });
        recordTermChange(leadership.term());
        try {
            if (writeAttempted) {
                handOver();
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    /**
     * Updates the routing on the leader, or checks write access on a standby. Returns the delay before the next
     * iteration. A change of leadership ends that delay early, even if the API server asked for a backoff.
     */
    private Duration reconcile(Optional<Term> term) throws InterruptedException {
        try {
            loop.expectProgressWithin(MAX_ITERATION_TIME);
            if (term.isPresent()) {
                // Set the flag before writing, because a failed write may still have taken effect.
                writeAttempted = true;
                writer.write(term.get());
                meters.recordSuccess(writer, term.get());
            } else {
                writer.prepareAsStandby();
            }
            consecutiveFailures = 0;
            outageLog.recordSuccess();
            return term.isPresent() ? interval : CHECK_INTERVAL;
        } catch (ApiException e) {
            consecutiveFailures++;
            meters.recordFailure(writer, e.kind());
            if (e.kind() != KubernetesFailure.CONFLICT || consecutiveFailures >= CONFLICT_LOG_THRESHOLD) {
                outageLog.recordFailure(e);
            }
            return e.retryDelay(term.isPresent() ? backoff.delayAfter(consecutiveFailures) : CHECK_INTERVAL);
        }
    }

    /** Notes when this instance lost leadership, for {@link #handOver}, and records the Kubernetes Events. */
    private void recordTermChange(Optional<Term> term) {
        if (term.equals(lastRecordedTerm)) {
            return;
        }
        if (lastRecordedTerm.isPresent()) {
            recentLeaderDeadline = Optional.of(Deadline.after(RECENT_LEADER_WINDOW, ticker.nanos()));
        }
        if (eventRecorder.isPresent()) {
            lastRecordedTerm.ifPresent(eventRecorder.get()::recordLost);
            term.ifPresent(eventRecorder.get()::recordGained);
        }
        lastRecordedTerm = term;
    }

    /**
     * Waits for a successor to take over the routing, or removes this pod from it if none does in time. Failed requests
     * are retried until {@link #stopAll} interrupts the thread.
     */
    private void handOver() throws InterruptedException {
        long now = ticker.nanos();
        var withdrawDeadline = Deadline.after(HANDOVER_TIMEOUT, now);
        boolean wasRecentlyRouted = Deadline.isPending(recentLeaderDeadline, now);
        while (true) {
            try {
                if (!writer.routesToThisPod()) {
                    if (wasRecentlyRouted) {
                        Thread.sleep(PROPAGATION_DELAY);
                    }
                    return;
                }
                wasRecentlyRouted = true;
                if (withdrawDeadline.hasPassed(ticker.nanos())) {
                    writer.withdraw();
                    return;
                }
                Thread.sleep(HANDOVER_POLL_INTERVAL);
            } catch (ApiException e) {
                meters.recordFailure(writer, e.kind());
                outageLog.recordFailure(e);
                Thread.sleep(e.retryDelay(HANDOVER_POLL_INTERVAL));
            }
        }
    }
}
