package io.incumbent.client;

import io.incumbent.client.MethodStatistics.Outcome;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import java.util.Map;

/**
 * Reports a gate's session and methods to Micrometer, which no other class of the client needs. This class is for
 * framework modules.
 */
public final class SessionMetrics implements MeterBinder {

    private final LeaderGate gate;

    public SessionMetrics(LeaderGate gate) {
        this.gate = gate;
    }

    @Override
    public void bindTo(MeterRegistry registry) {
        Gauge.builder("incumbent.session.attached", gate.session(), session -> session.isAttached() ? 1 : 0)
                .description("Whether the application is attached to its instance")
                .register(registry);
        Gauge.builder("incumbent.session.term", gate.session(), SessionMetrics::term)
                .description("The term in which the application is active, or 0")
                .register(registry);
        gate.statistics().subscribe(method -> {
            counter("incumbent.method.runs", method, Outcome.RUN)
                    .description("Calls of a @LeaderOnly method that ran")
                    .register(registry);
            Map.of(Outcome.SKIPPED_INACTIVE, "inactive", Outcome.SKIPPED_OVERLAP, "overlap")
                    .forEach((outcome, reason) -> counter("incumbent.method.skips", method, outcome)
                            .description("Calls of a @LeaderOnly method that were skipped")
                            .tag("reason", reason)
                            .register(registry));
        });
    }

    private static double term(Session session) {
        return session.currentTerm().map(Term::number).orElse(0L).doubleValue();
    }

    private static FunctionCounter.Builder<MethodStatistics> counter(
            String name, MethodStatistics method, Outcome outcome) {
        return FunctionCounter.builder(name, method, it -> (double) it.count(outcome))
                .tag("method", method.name());
    }
}
