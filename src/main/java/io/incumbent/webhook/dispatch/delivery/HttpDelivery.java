package io.incumbent.webhook.dispatch.delivery;

import io.incumbent.election.Term;
import io.incumbent.platform.logging.Log;
import io.incumbent.platform.logging.LogMessage;
import io.incumbent.platform.logging.LogRateLimiter;
import io.incumbent.platform.logging.LogText;
import io.incumbent.platform.time.Ticker;
import io.incumbent.webhook.dispatch.delivery.DeliveryAdmission.Admission;
import io.incumbent.webhook.dispatch.delivery.http.SendResult;
import io.incumbent.webhook.dispatch.delivery.http.TargetClient;
import io.incumbent.webhook.dispatch.queue.ClaimedSignal;
import io.incumbent.webhook.dispatch.queue.Outcome;
import io.incumbent.webhook.dispatch.queue.SourceSelection;
import io.incumbent.webhook.signal.TraceContext;
import io.micrometer.core.instrument.MeterRegistry;
import io.quarkus.runtime.configuration.ConfigurationException;
import io.vertx.core.Vertx;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BooleanSupplier;
import java.util.function.Function;

/** Delivers signals to one target with HTTP POST. A slow target uses up delivery capacity, but no threads. */
public final class HttpDelivery implements DeliveryHandler {

    private static final Log LOG = Log.of(HttpDelivery.class);

    private final TargetClient client;
    private final DeliveryHeaders headers;
    private final ResponsePolicy policy;
    private final DeliveryAdmission admission;
    private final Ticker ticker;
    private final DeliveryMeters meters;
    private final TermRejections termRejections;
    private final FailureLog failureLog;
    private final DeliveryPolicies policies;
    private final Duration defaultTimeout;
    private final DeliveryTimeouts timeouts;
    private final List<Runnable> capacityListeners = new CopyOnWriteArrayList<>();

    /**
     * @param group the election group of this instance
     * @param termCheck checks whether a term is known to be current. It must not block or fail.
     * @param responsible whether this instance is currently responsible for deliveries
     * @throws ConfigurationException if the target's URL or its proxy is invalid
     */
    public HttpDelivery(
            String group,
            Target target,
            DeliveryConfig config,
            DeliveryPolicies policies,
            Function<Term, CompletionStage<Boolean>> termCheck,
            BooleanSupplier responsible,
            Vertx vertx,
            Ticker ticker,
            MeterRegistry registry) {
        var httpTarget = DeliverySettings.httpTarget(target);
        var route = DeliverySettings.route(httpTarget, System.getenv());
        var clock = InstantSource.system();
        this.client = new TargetClient(route, DeliverySettings.tls(config), config.connectTimeout(), vertx, ticker);
        this.headers = new DeliveryHeaders(group, target.signer(), target.authorization(), clock);
        this.policy = new ResponsePolicy(new RetrySchedule(policies, config), config, clock);
        this.admission = new DeliveryAdmission(
                target.maxInFlight(),
                DeliverySettings.createLimits(config, target.rate(), new SecureRandom(), ticker.nanos()),
                new TenantHolds(DeliverySettings.tenantPointer(config)),
                policies.probeIntervals(SourceSelection.ALL).keySet(),
                httpTarget.name(),
                ticker);
        this.ticker = ticker;
        this.meters = new DeliveryMeters(registry, target.tags());
        admission.registerGauges(registry, target.tags(), responsible);
        this.termRejections = new TermRejections(
                termCheck,
                config.timeout(),
                httpTarget.name(),
                new LogRateLimiter(Duration.ofMinutes(1), ticker::nanos));
        this.failureLog = new FailureLog(httpTarget.name(), ticker);
        this.policies = policies;
        this.defaultTimeout = config.timeout();
        this.timeouts = target.timeouts();
    }

    @Override
    public CompletionStage<Outcome> deliver(ClaimedSignal signal, SendPermission permission) {
        var startNanos = ticker.nanos();
        return switch (admission.admit(signal)) {
            // Within thenCompose, an exception fails the future, so the admitted delivery always frees its slot.
            case Admission.Admitted delivery ->
                CompletableFuture.completedFuture(delivery)
                        .thenCompose(admitted -> attempt(admitted, permission, startNanos))
                        .exceptionally(error -> failAfterInternalError(delivery, error))
                        .thenApply(outcome -> recordOutcome(outcome, startNanos))
                        .whenComplete((_, _) -> capacityListeners.forEach(Runnable::run));
            case Admission.Rejected(var delay) -> {
                var outcome = new Outcome.Requeued(delay);
                meters.countOutcome(outcome);
                yield CompletableFuture.completedStage(outcome);
            }
        };
    }

    private CompletableFuture<Outcome> attempt(
            Admission.Admitted delivery, SendPermission permission, long startNanos) {
        var signal = delivery.signal();
        return client.send(
                        headers.headers(signal),
                        signal.body().bytes(),
                        timeouts.find(signal.source(), signal.key()).orElse(defaultTimeout),
                        () -> admission.isValid(delivery) && permission.maySend())
                .thenCompose(result -> termRejections
                        .isStaleTermRejection(signal, result)
                        .thenApply(stale -> stale
                                ? requeueAfterStaleTerm(delivery)
                                : complete(result, delivery, Duration.ofNanos(ticker.nanos() - startNanos))));
    }

    private Outcome requeueAfterStaleTerm(Admission.Admitted delivery) {
        admission.completeInconclusive(delivery);
        var outcome = new Outcome.Requeued(initialBackoff(delivery));
        log(delivery.signal(), outcome, "requeued");
        return outcome;
    }

    /** Turns an exception into an outcome. Otherwise, the slot and the claim would be held forever. */
    private Outcome failAfterInternalError(Admission.Admitted delivery, Throwable error) {
        var cause = error instanceof CompletionException ? Objects.requireNonNullElse(error.getCause(), error) : error;
        LOG.error(
                LogMessage.of("delivery failed; the signal will be retried")
                        .with("signal", delivery.signal().handle().signal()),
                cause);
        admission.completeInconclusive(delivery);
        return new Outcome.Failed(initialBackoff(delivery), LogText.detail("internal error: " + cause));
    }

    private Duration initialBackoff(Admission.Admitted delivery) {
        return policies.of(delivery.signal().source()).initialBackoff();
    }

    private Outcome recordOutcome(Outcome outcome, long startNanos) {
        meters.countOutcome(outcome);
        if (!(outcome instanceof Outcome.Requeued)) {
            meters.recordDuration(Duration.ofNanos(ticker.nanos() - startNanos));
        }
        return outcome;
    }

    /** Determines the outcome and reports it to admission control, which frees the slot. */
    private Outcome complete(SendResult result, Admission.Admitted delivery, Duration elapsed) {
        var signal = delivery.signal();
        // A delivery becomes invalid if the circuit breaker changes state, or a Retry-After pause begins, after it was
        // admitted. If it has sent nothing, it does not count as an attempt.
        boolean shouldRequeue = result instanceof SendResult.NotConnected && !admission.isValid(delivery);
        var outcome = shouldRequeue ? new Outcome.Requeued() : policy.outcome(result, signal, elapsed);
        var summary = result.summary();
        admission.completeDelivery(delivery, outcome, policy.verdict(result), summary);
        failureLog.recordResult(signal, result, outcome);
        log(signal, outcome, summary);
        return outcome;
    }

    /** Logs an attempt at DEBUG level only, because there can be thousands per second under load. */
    private static void log(ClaimedSignal signal, Outcome outcome, String summary) {
        if (!LOG.isDebugEnabled()) {
            return;
        }
        var description = switch (outcome) {
            case Outcome.Completed _ -> "delivered";
            case Outcome.Failed _ -> "not delivered, will be retried";
            case Outcome.Dead _ -> "not delivered, dead-lettered";
            case Outcome.Requeued _ -> "not sent";
        };
        LOG.debug(LogMessage.of("signal " + description)
                .with("signal", signal.handle().signal())
                .with("source", signal.source())
                .withQuoted("key", LogText.sanitizeValue(signal.key()))
                .with("term", signal.term().map(Term::toString).orElse("none"))
                .with("trace", signal.trace().map(TraceContext::traceId).orElse("none"))
                .with("attempt", signal.handle().attempt())
                .withQuoted("result", summary));
    }

    @Override
    public Capacity capacity() {
        return admission.capacity();
    }

    @Override
    public Capacity sourceProbeCapacity() {
        return admission.sourceProbeCapacity();
    }

    @Override
    public Duration timeUntilCapacity() {
        return admission.timeUntilCapacity();
    }

    @Override
    public void addCapacityListener(Runnable listener) {
        capacityListeners.add(listener);
    }
}
