package io.incumbent.webhook.intake;

import io.incumbent.platform.database.driver.PostgresFailure;
import io.incumbent.platform.logging.Log;
import io.incumbent.platform.logging.LogMessage;
import io.incumbent.platform.logging.LogText;
import io.incumbent.platform.logging.OutageLog;
import io.incumbent.webhook.intake.IntakeResult.InvalidRequest;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.DistributionSummary;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import jakarta.inject.Singleton;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.ToDoubleFunction;
import org.jspecify.annotations.Nullable;

/** Counts webhook requests by outcome, and logs when storing signals starts to fail and when it recovers. */
@Singleton
public class IntakeMeters {

    private static final List<String> OUTCOMES = List.of(
            "accepted",
            "duplicate",
            "conflict",
            "not_leader", // This and the next outcome are the lowercase names of the reasons in IntakeResult.Rejected.
            "lost_leadership",
            "overloaded",
            "unavailable",
            "challenged",
            "malformed",
            "unauthenticated",
            "closed",
            "unexpected");

    private final MeterRegistry registry;
    private final Timer transactionTimer;
    private final DistributionSummary batchSizes;
    private final DistributionSummary bodySizes;
    private final Counter authenticationFailures;

    /** All counters are registered at startup, because Prometheus would otherwise miss the first increment. */
    private final Map<String, Counter> outcomeCounters = new HashMap<>();

    private final OutageLog outages = new OutageLog(
            Log.of(IntakeMeters.class),
            PostgresFailure::of,
            cause -> LogMessage.of("cannot store signals; senders are asked to retry. "
                            + PostgresFailure.of(cause).explanation())
                    .withQuoted("error", LogText.detail(String.valueOf(cause.getMessage()))),
            "signal storage recovered");

    public IntakeMeters(MeterRegistry registry) {
        this.registry = registry;
        transactionTimer = registry.timer("incumbent.signals.store");
        batchSizes = registry.summary("incumbent.signals.group");
        bodySizes = registry.summary("incumbent.signals.body");
        authenticationFailures = registry.counter("incumbent.authentications.refused", "api", "signals");
        for (var outcome : OUTCOMES) {
            outcomeCounters.put(outcome, registry.counter("incumbent.signals.taken", "outcome", outcome));
        }
    }

    public <T> void registerGauge(String name, T owner, ToDoubleFunction<T> value) {
        registry.gauge(name, owner, value);
    }

    public Counter skippedRuns(String schedule) {
        return registry.counter("incumbent.schedules.skipped", "schedule", schedule);
    }

    /** Counts a finished request. The result is null if the request failed with an unexpected exception. */
    public void recordOutcome(@Nullable IntakeResult result) {
        Objects.requireNonNull(outcomeCounters.get(result == null ? "unexpected" : outcome(result)))
                .increment();
        if (result instanceof InvalidRequest.Unauthenticated) {
            authenticationFailures.increment();
        }
    }

    public void recordBodySize(int bytes) {
        bodySizes.record(bytes);
    }

    public void recordTransaction(int size, long nanos) {
        batchSizes.record(size);
        transactionTimer.record(nanos, TimeUnit.NANOSECONDS);
    }

    public void recordStoreSuccess() {
        outages.recordSuccess();
    }

    public void recordStoreFailure(Exception cause) {
        outages.recordFailure(cause);
    }

    private static String outcome(IntakeResult result) {
        return switch (result) {
            case IntakeResult.Accepted _ -> "accepted";
            case IntakeResult.Duplicate _ -> "duplicate";
            case IntakeResult.Conflict _ -> "conflict";
            case IntakeResult.Rejected(var reason) -> reason.name().toLowerCase(Locale.ROOT);
            case IntakeResult.Overloaded _ -> "overloaded";
            case IntakeResult.Unavailable _ -> "unavailable";
            case IntakeResult.Challenged _ -> "challenged";
            case InvalidRequest.Malformed _ -> "malformed";
            case InvalidRequest.Unauthenticated _ -> "unauthenticated";
            case InvalidRequest.IntakeClosed _ -> "closed";
        };
    }
}
