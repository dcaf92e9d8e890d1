package io.incumbent.election.routing;

import io.incumbent.election.Leadership;
import io.incumbent.election.Term;
import io.incumbent.platform.kubernetes.KubernetesFailure;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** Reports whether the Kubernetes routing points to the current leader, and counts failed updates by cause. */
final class RoutingMeters {

    private final Leadership leadership;
    private final List<RoutingWriter> writers;
    private final MeterRegistry registry;
    private final Map<RoutingWriter, Term> routedTerms = new ConcurrentHashMap<>();

    /** @param writers the writers that must all be up to date, or none with readiness routing */
    RoutingMeters(MeterRegistry registry, Leadership leadership, List<RoutingWriter> writers) {
        this.leadership = leadership;
        this.writers = writers;
        Gauge.builder("incumbent.routing.current", this::gaugeValue).register(registry);
        this.registry = registry;
        List.of(KubernetesFailure.values()).forEach(this::failureCounter); // Registers each counter at zero.
    }

    void recordSuccess(RoutingWriter writer, Term term) {
        routedTerms.put(writer, term);
    }

    void recordFailure(RoutingWriter writer, KubernetesFailure kind) {
        routedTerms.remove(writer);
        failureCounter(kind).increment();
    }

    private double gaugeValue() {
        var term = leadership.term();
        if (writers.isEmpty() || term.isEmpty()) {
            return Double.NaN;
        }
        return writers.stream().map(routedTerms::get).allMatch(term.get()::equals) ? 1 : 0;
    }

    private Counter failureCounter(KubernetesFailure kind) {
        return registry.counter("incumbent.routing.failures", "code", kind.code());
    }
}
