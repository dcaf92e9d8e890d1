package io.incumbent.webhook.dispatch.delivery;

import io.incumbent.platform.logging.Log;
import io.incumbent.platform.logging.LogMessage;
import io.incumbent.platform.time.Ticker;
import io.incumbent.webhook.dispatch.delivery.DeliveryHandler.Capacity;
import io.incumbent.webhook.dispatch.delivery.ResponsePolicy.Verdict;
import io.incumbent.webhook.dispatch.delivery.TargetLimits.BreakerChange;
import io.incumbent.webhook.dispatch.delivery.TargetLimits.Permit;
import io.incumbent.webhook.dispatch.queue.ClaimedSignal;
import io.incumbent.webhook.dispatch.queue.Outcome;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.LongToDoubleFunction;

/**
 * Admission control for the deliveries to one target. A delivery is admitted only if the concurrency limit has not been
 * reached and neither the target nor the signal's tenant is paused.
 *
 * <p>A delivery holds its slot until the target responds, so slow retries could starve fresh signals. This class
 * therefore admits retries to only three quarters of the slots. While fresh signals are waiting, the caller limits
 * retries further, to half of the slots; see {@link Capacity#retryShare}.
 */
final class DeliveryAdmission {

    private static final Log LOG = Log.of(HttpDelivery.class);

    /** After an outage of at least this length, the recovery message suggests retrying the failed signals manually. */
    private static final Duration LONG_OUTAGE_THRESHOLD = Duration.ofMinutes(1);

    /** Once this many tenants are throttled, the target is assumed to be throttling all requests. */
    private static final int MIN_TENANTS_FOR_TARGET_THROTTLING = 2;

    sealed interface Admission {

        /** The delivery may start. The caller must report the end of the delivery exactly once to release its slot. */
        record Admitted(ClaimedSignal signal, Permit permit) implements Admission {}

        /**
         * The delivery may not start.
         *
         * @param delay the time until the signal is due again, or zero to keep its position in the queue
         */
        record Rejected(Duration delay) implements Admission {}
    }

    private final int maxInFlight;
    private final int maxRetriesInFlight;
    private final TargetLimits limits;
    private final TenantHolds tenantHolds;
    private final Set<String> probingSources;
    private final String targetName;
    private final Ticker ticker;
    private int inFlight;
    private int retriesInFlight;
    private long breakerOpenedAt;

    /**
     * @param maxInFlight the number of delivery slots, at least 1. If there is only one, retries may use it too.
     * @param probingSources the sources whose signals are admitted even if a circuit breaker is open. The caller limits
     *     how often they are claimed.
     * @param targetName the name of the target in log messages
     */
    DeliveryAdmission(
            int maxInFlight,
            TargetLimits limits,
            TenantHolds tenantHolds,
            Set<String> probingSources,
            String targetName,
            Ticker ticker) {
        this.maxInFlight = maxInFlight;
        int slotsForFreshSignals = Math.max(1, maxInFlight / 4);
        this.maxRetriesInFlight = Math.max(1, maxInFlight - slotsForFreshSignals);
        this.limits = limits;
        this.tenantHolds = tenantHolds;
        this.probingSources = probingSources;
        this.targetName = targetName;
        this.ticker = ticker;
    }

    synchronized Admission admit(ClaimedSignal signal) {
        long now = ticker.nanos();
        var remainingHold = tenantHolds.remainingHold(signal, now);
        if (remainingHold.isPositive()) {
            return new Admission.Rejected(remainingHold);
        }
        boolean hasSlot = inFlight < maxInFlight && (signal.isFresh() || retriesInFlight < maxRetriesInFlight);
        var permit = hasSlot ? acquirePermit(signal, now) : Optional.<Permit>empty();
        if (permit.isEmpty()) {
            return new Admission.Rejected(Duration.ZERO);
        }
        adjustInFlight(signal, 1);
        return new Admission.Admitted(signal, permit.get());
    }

    private Optional<Permit> acquirePermit(ClaimedSignal signal, long now) {
        var permit = limits.admit(signal.isFresh(), now);
        return permit.isEmpty() && probingSources.contains(signal.source())
                ? limits.admitSourceProbe(signal.isFresh(), now)
                : permit;
    }

    private void adjustInFlight(ClaimedSignal signal, int delta) {
        inFlight += delta;
        retriesInFlight += signal.isFresh() ? 0 : delta;
    }

    /** Returns whether an admitted delivery may still be sent. */
    synchronized boolean isValid(Admission.Admitted delivery) {
        return limits.isValid(delivery.permit(), ticker.nanos());
    }

    /** Ends a delivery without counting it as a success or a failure of the target. */
    synchronized void completeInconclusive(Admission.Admitted delivery) {
        limits.recordInconclusive(delivery.permit(), ticker.nanos());
        adjustInFlight(delivery.signal(), -1);
    }

    /**
     * Ends a delivery, and updates the target's limits according to its result.
     *
     * @param summary describes the result in log messages
     */
    synchronized void completeDelivery(Admission.Admitted delivery, Outcome outcome, Verdict verdict, String summary) {
        long now = ticker.nanos();
        var permit = delivery.permit();
        if (outcome instanceof Outcome.Requeued) {
            limits.releasePermit(permit); // The attempt does not count, so neither does its verdict.
        } else {
            switch (verdict) {
                case Verdict.Healthy _ -> logBreakerChange(limits.recordSuccess(permit, now), summary, now);
                case Verdict.Failing(var unreachable) ->
                    logBreakerChange(limits.recordFailure(permit, unreachable, now), summary, now);
                case Verdict.Throttling(var retryAfter) -> handleThrottling(delivery, retryAfter, summary, now);
                case Verdict.Inconclusive _ -> limits.recordInconclusive(permit, now);
            }
        }
        adjustInFlight(delivery.signal(), -1);
    }

    /** Handles a throttling response. If only one tenant is throttled, deliveries for the other tenants continue. */
    private void handleThrottling(Admission.Admitted delivery, Duration retryAfter, String summary, long now) {
        var tenant = tenantHolds.findTenant(delivery.signal());
        tenant.ifPresent(it -> tenantHolds.hold(it, retryAfter, now));
        if (tenant.isPresent() && tenantHolds.heldCount(now) < MIN_TENANTS_FOR_TARGET_THROTTLING) {
            limits.recordInconclusive(delivery.permit(), now);
            return;
        }
        boolean targetPaused = limits.recordThrottled(
                delivery.permit(), delivery.signal().handle().signal(), retryAfter, now);
        if (targetPaused) {
            LOG.warn(LogMessage.of("delivery target is throttling requests; deliveries paused")
                    .with("target", targetName)
                    .with("pauseMs", limits.remainingHold(now).toMillis())
                    .with("last", summary));
        }
    }

    private void logBreakerChange(BreakerChange change, String summary, long now) {
        switch (change) {
            case OPENED -> {
                breakerOpenedAt = now;
                LOG.warn(LogMessage.of("delivery target is failing; circuit breaker opened and deliveries paused")
                        .with("target", targetName)
                        .with("pauseMs", limits.remainingOpenTime(now).toMillis())
                        .with("last", summary));
            }
            case RETRIES_PAUSED -> {
                if (LOG.isDebugEnabled()) {
                    LOG.debug(LogMessage.of("retries keep failing; retries paused")
                            .with("target", targetName)
                            .with("pauseMs", limits.remainingRetryPause(now).toMillis())
                            .with("last", summary));
                }
            }
            case CLOSED -> logRecovery(Duration.ofNanos(now - breakerOpenedAt));
            case NONE -> {}
        }
    }

    /**
     * Logs that the target has recovered. Signals that failed during a long outage now have long backoffs, and only an
     * operator can decide that it is safe to retry them early.
     */
    private void logRecovery(Duration outage) {
        if (outage.compareTo(LONG_OUTAGE_THRESHOLD) < 0) {
            LOG.info(LogMessage.of("delivery target recovered").with("target", targetName));
        } else {
            LOG.warn(LogMessage.of("delivery target recovered; signals that failed during the outage are"
                            + " waiting for their next attempt. To retry them now, run"
                            + " 'incumbent retry --status failed'.")
                    .with("target", targetName)
                    .with("afterMs", outage.toMillis()));
        }
    }

    synchronized Capacity capacity() {
        long now = ticker.nanos();
        int total = limits.availablePermits(maxInFlight - inFlight, now);
        int retries = Math.min(total, limits.availableRetryPermits(maxRetriesInFlight - retriesInFlight, now));
        int halfOfSlots = Math.max(1, maxInFlight / 2);
        int retryShare = limits.isProbing() ? 0 : Math.clamp(halfOfSlots - retriesInFlight, 0, retries);
        return new Capacity(total, retries, retryShare, limits.isProbing());
    }

    /** See {@link DeliveryHandler#sourceProbeCapacity()}. */
    synchronized Capacity sourceProbeCapacity() {
        long now = ticker.nanos();
        int total = Math.min(maxInFlight - inFlight, limits.sourceProbePermits(/* fresh= */ true, now));
        int retrySlots = Math.min(total, maxRetriesInFlight - retriesInFlight);
        int retries = Math.min(retrySlots, limits.sourceProbePermits(/* fresh= */ false, now));
        return new Capacity(total, retries, /* retryShare= */ Math.min(retries, total / 2), /* probing= */ true);
    }

    /** See {@link DeliveryHandler#timeUntilCapacity()}. */
    synchronized Duration timeUntilCapacity() {
        long now = ticker.nanos();
        var capacity = capacity();
        if (capacity.total() == 0) {
            return limits.timeUntilPermits(now);
        }
        return capacity.retries() == 0 ? limits.timeUntilRetryPermits(now) : Duration.ZERO;
    }

    synchronized int inFlight() {
        return inFlight;
    }

    /**
     * @param responsible whether this instance is responsible for deliveries. A former leader sends no probes, so its
     *     breaker stays open even if the target has recovered.
     */
    void registerGauges(MeterRegistry registry, Tags tags, BooleanSupplier responsible) {
        Map<String, LongToDoubleFunction> gauges = Map.of(
                "in.flight", _ -> inFlight(),
                "retries.paused", now -> limits.remainingRetryPause(now).isPositive() ? 1 : 0,
                "held", now -> limits.remainingHold(now).isPositive() ? 1 : 0,
                "tenants.held", tenantHolds::heldCount,
                "rate.limit", _ -> Double.isInfinite(limits.rate()) ? Double.NaN : limits.rate());
        gauges.forEach(
                (name, value) -> registry.gauge("incumbent.delivery." + name, tags, this, _ -> readGauge(value)));
        registry.gauge(
                "incumbent.delivery.breaker.open",
                tags,
                this,
                _ -> isBreakerOpen() && responsible.getAsBoolean() ? 1 : 0);
    }

    private synchronized boolean isBreakerOpen() {
        return !limits.isBreakerClosed();
    }

    private synchronized double readGauge(LongToDoubleFunction gauge) {
        return gauge.applyAsDouble(ticker.nanos());
    }
}
