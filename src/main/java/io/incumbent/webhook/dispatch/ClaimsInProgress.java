package io.incumbent.webhook.dispatch;

import static java.util.stream.Collectors.toSet;

import io.incumbent.platform.logging.LogText;
import io.incumbent.platform.logging.OutageLog;
import io.incumbent.platform.loop.Loops;
import io.incumbent.platform.time.Deadline;
import io.incumbent.platform.time.Ticker;
import io.incumbent.webhook.dispatch.delivery.DeliveryHandler;
import io.incumbent.webhook.dispatch.queue.ClaimHandle;
import io.incumbent.webhook.dispatch.queue.ClaimLeases;
import io.incumbent.webhook.dispatch.queue.ClaimStore;
import io.incumbent.webhook.dispatch.queue.ClaimedSignal;
import io.incumbent.webhook.dispatch.queue.Outcome;
import io.incumbent.webhook.dispatch.queue.Outcome.Failed;
import io.incumbent.webhook.dispatch.queue.Outcome.Requeued;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Tracks the signals that this instance has claimed until their outcomes are recorded. Passes each signal to the
 * handler, extends its claim whenever a third of its duration has elapsed, and reports its outcome.
 */
final class ClaimsInProgress {

    private static final int MAX_BATCH_SIZE = 1_000;

    private static final int EXTENSION_CHECKS_PER_CLAIM = 12;

    private static final Duration INTERNAL_ERROR_DELAY = Duration.ofSeconds(5);

    /** Prevents a busy loop when the handler requeues every signal. */
    private static final Duration REQUEUE_DELAY = Duration.ofMillis(200);

    private final ClaimStore claims;
    private final DeliveryHandler handler;
    private final DispatchEligibility eligibility;
    private final Ticker ticker;
    private final Executor threads;
    private final ClaimLeases leases;
    private final Duration shortestLease;
    private final ClaimSchedule schedule;
    private final OutcomeReporter reporter;
    private final OrderedCompletions orderedCompletions;
    private final Runnable onScheduleChanged;
    private final OutageLog extensionOutages;
    private final Map<ClaimHandle, DeliveryTask> tasks = new ConcurrentHashMap<>();
    private final Map<UUID, ActiveDelivery> activeDeliveries = new ConcurrentHashMap<>();
    private final AtomicBoolean extensionInProgress = new AtomicBoolean();
    private Deadline nextExtensionCheck;
    private volatile boolean isPaused;

    /** A delivery that the handler has not finished. Its task stays in {@link #tasks} until the outcome is recorded. */
    private record ActiveDelivery(DeliveryTask task, CompletionStage<Outcome> outcome) {}

    /** @param onScheduleChanged called when outcomes have been recorded, or are waiting for a claim to record them */
    ClaimsInProgress(
            ClaimStore claims,
            DeliveryHandler handler,
            DispatchEligibility eligibility,
            ClaimLeases leases,
            ClaimSchedule schedule,
            OutageLogs outageLogs,
            Ticker ticker,
            Executor threads,
            Loops loops,
            Runnable onScheduleChanged) {
        this.claims = claims;
        this.handler = handler;
        this.eligibility = eligibility;
        this.ticker = ticker;
        this.threads = threads;
        this.leases = leases;
        this.shortestLease = leases.shortest();
        this.schedule = schedule;
        this.reporter = new OutcomeReporter(
                claims,
                DatabaseCalls.BACKOFF,
                outageLogs.create("recording delivery outcomes"),
                threads,
                loops,
                this::finish,
                onScheduleChanged);
        this.orderedCompletions = new OrderedCompletions(reporter, this::remove);
        this.onScheduleChanged = onScheduleChanged;
        this.extensionOutages = outageLogs.create("extending claims");
        this.nextExtensionCheck = new Deadline(ticker.nanos());
    }

    int size() {
        return tasks.size();
    }

    /**
     * Returns the signals whose claims are due for extension or have already expired, for example during a database
     * outage. This instance must not claim them again, because it is still delivering them or recording their outcomes.
     */
    Set<UUID> signalsWithExpiringClaims() {
        long now = ticker.nanos();
        return tasks.values().stream()
                .filter(task -> isExpiring(task, now))
                .map(task -> task.handle().signal())
                .collect(toSet());
    }

    private boolean isExpiring(DeliveryTask task, long now) {
        return task.deadline().remaining(now).toMillis()
                < leases.of(task.signal()).toMillis() * 2 / 3;
    }

    /** Passes a claimed signal to the handler, or requeues it if the dispatcher is paused. Does not block. */
    void startDelivery(ClaimedSignal signal, Deadline expiry) {
        var task =
                new DeliveryTask(signal, expiry, ticker, () -> !isPaused && eligibility.canSendInTerm(signal.term()));
        var earlier = activeDeliveries.get(signal.handle().signal());
        if (earlier != null && earlier.task().mayHaveBeenSent()) {
            // This instance is still delivering the signal under an earlier claim, which expired while the claim
            // statement was delayed. The open request continues under the new claim, instead of being sent again.
            task.markSent();
            tasks.put(task.handle(), task);
            track(task, earlier.outcome());
            return;
        }

        tasks.put(task.handle(), task);
        if (isPaused) {
            requeueIfUnsent(task);
            return;
        }

        try {
            track(task, handler.deliver(signal, task));
        } catch (RuntimeException | Error e) {
            // Without an outcome, the claim would be extended forever.
            reportOutcome(task, errorOutcome(e));
        }
    }

    private void track(DeliveryTask task, CompletionStage<Outcome> result) {
        var delivery = new ActiveDelivery(task, result);
        activeDeliveries.put(task.handle().signal(), delivery);
        var _ = result.whenComplete((outcome, error) -> {
            activeDeliveries.remove(task.handle().signal(), delivery);
            reportOutcome(task, error == null ? outcome : errorOutcome(error));
        });
    }

    private static Failed errorOutcome(Throwable error) {
        return new Failed(INTERNAL_ERROR_DELAY, LogText.detail("internal error: " + error));
    }

    private void reportOutcome(DeliveryTask task, Outcome outcome) {
        if (!task.markFinished()) {
            return;
        }
        if (outcome instanceof Outcome.Completed completed
                && task.signal().orderingKey().isPresent()) {
            // The completion of an ordered signal is recorded by the next claim statement, so make that claim due now.
            orderedCompletions.add(task, completed);
            schedule.wake();
            onScheduleChanged.run();
        } else {
            reporter.add(task, outcome);
        }
    }

    OrderedCompletions orderedCompletions() {
        return orderedCompletions;
    }

    /** Prevents deliveries from starting until {@link #resume} is called. Claims are still extended. */
    void pause() {
        isPaused = true;
    }

    void resume() {
        isPaused = false;
    }

    boolean isPaused() {
        return isPaused;
    }

    /** Requeues every signal that has not been sent yet. A signal that may have been sent stays claimed. */
    void requeueUnsent() {
        tasks.values().forEach(this::requeueIfUnsent);
    }

    boolean hasUnrecordedOutcomes() {
        return tasks.values().stream().anyMatch(DeliveryTask::hasOutcome);
    }

    private void requeueIfUnsent(DeliveryTask task) {
        if (task.cancelBeforeSend()) {
            reporter.add(task, new Requeued());
        }
    }

    private void remove(DeliveryTask task) {
        tasks.remove(task.handle(), task);
        claims.release(List.of(task.signal()));
    }

    private void finish(DeliveryTask task, Outcome outcome) {
        remove(task);
        switch (outcome) {
            case Failed failed -> schedule.wakeAfter(failed.delay(), ticker.nanos());
            case Requeued(var delay) -> schedule.wakeAfter(delay.isPositive() ? delay : REQUEUE_DELAY, ticker.nanos());
            case Outcome.Completed _, Outcome.Dead _ -> {
                if (task.signal().orderingKey().isPresent()) {
                    // The next signal with the same ordering key may now be due.
                    schedule.wake();
                }
            }
        }
    }

    /**
     * Extends the claims that have used up a third of their duration. The database call runs on another thread, so this
     * method does not block.
     *
     * @return the time until this method should be called again
     */
    Duration extendExpiring(long now) {
        if (nextExtensionCheck.hasPassed(now)) {
            nextExtensionCheck = Deadline.after(shortestLease.dividedBy(EXTENSION_CHECKS_PER_CLAIM), now);
            var expiring = tasks.values().stream()
                    .filter(task -> !task.isClaimLost() && isExpiring(task, now))
                    .toList();
            if (!expiring.isEmpty() && extensionInProgress.compareAndSet(false, true)) {
                threads.execute(() -> extend(expiring));
            }
        }
        return tasks.isEmpty() ? shortestLease : nextExtensionCheck.remaining(now);
    }

    private void extend(List<DeliveryTask> expiring) {
        try {
            for (int from = 0; from < expiring.size(); from += MAX_BATCH_SIZE) {
                extendBatch(expiring.subList(from, Math.min(expiring.size(), from + MAX_BATCH_SIZE)));
            }
            extensionOutages.recordSuccess();
        } catch (SQLException | RuntimeException e) {
            extensionOutages.recordFailure(e);
        } finally {
            extensionInProgress.set(false);
        }
    }

    /**
     * Extends a batch of claims. The local deadline is computed before the statement runs, so this instance considers a
     * claim expired before the database does.
     */
    private void extendBatch(List<DeliveryTask> batch) throws SQLException {
        long requestedAt = ticker.nanos();
        var extension = claims.extend(batch.stream().map(DeliveryTask::handle).toList(), leases);
        for (var task : batch) {
            if (extension.extended().contains(task.handle())) {
                task.extend(Deadline.after(leases.of(task.signal()), requestedAt));
            } else if (extension.lost().contains(task.handle())) {
                task.markClaimLost();
            }
        }
    }
}
