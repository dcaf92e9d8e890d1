package io.incumbent.election.monitoring;

import io.incumbent.election.protocol.Event;
import io.incumbent.election.protocol.LeaseResponse;
import io.incumbent.election.protocol.Role;
import io.incumbent.election.protocol.TermResponse;
import io.incumbent.election.store.LeaseStoreType;
import io.incumbent.platform.config.InstanceIdentity;
import io.incumbent.platform.time.Ticker;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** Derives metrics from the transitions of the election state machine. Only one thread may report transitions. */
final class LeadershipMeters {

    private final MeterRegistry registry;
    private final boolean usesRedis;
    private final LeaderlessTime leaderless = new LeaderlessTime();
    private final Map<String, Double> lastGrantedSeconds = new ConcurrentHashMap<>();

    /** @param ticker the clock that provides the timestamps of the transitions */
    LeadershipMeters(MeterRegistry registry, Ticker ticker, LeaseStoreType leaseStore) {
        this.registry = registry;
        this.usesRedis = leaseStore == LeaseStoreType.REDIS;
        for (var store : usesRedis ? List.of("redis", "postgres") : List.of("postgres")) {
            // Register the counters, so that they are exported as zero before the first renewal.
            List.of("granted", "refused", "unanswered").forEach(outcome -> renewals(store, outcome));
            Gauge.builder(
                            "incumbent.beat.last.granted.timestamp",
                            () -> lastGrantedSeconds.getOrDefault(store, Double.NaN))
                    .tag("store", store)
                    .register(registry);
        }
        FunctionCounter.builder("incumbent.leaderless", leaderless, time -> time.total(ticker.nanos()) / 1e9)
                .register(registry);
    }

    /** Registers the gauge that identifies this instance. Call this once the instance ID is final. */
    void registerInstance(InstanceIdentity identity) {
        Gauge.builder("incumbent.instance.info", () -> 1)
                .tag("instance_id", identity.instance())
                .tag("hostname", identity.hostname())
                .register(registry);
    }

    void onTransition(Role before, Event event, Role after, long now) {
        leaderless.onTransition(after, now);
        if (before instanceof Role.Leader) {
            recordRenewal(event);
        }
    }

    /** Counts the event if it is a store's response to a renewal, and ignores it otherwise. */
    private void recordRenewal(Event event) {
        if (event instanceof Event.LeaseResponded(var _, var _, var response)) {
            var store = usesRedis ? "redis" : "postgres";
            switch (response) {
                case LeaseResponse.Granted _ when usesRedis -> recordGranted(store);
                // Without Redis, lease and term renewals share the label "postgres". Counting the lease's grants would
                // hide failing renewals of the term.
                case LeaseResponse.Granted _ -> {}
                case LeaseResponse.Rejected _ -> renewals(store, "refused").increment();
                case LeaseResponse.Failed _ -> renewals(store, "unanswered").increment();
                // This is a late response to the original lease request, so it does not count as a renewal.
                case LeaseResponse.Reserved _ -> {}
            }
        } else if (event instanceof Event.TermResponded(var _, var _, var response)) {
            switch (response) {
                case TermResponse.Granted _ -> recordGranted("postgres");
                case TermResponse.Rejected _ -> renewals("postgres", "refused").increment();
                case TermResponse.Failed _ -> renewals("postgres", "unanswered").increment();
                // This is a late response to the original claim, so it does not count as a renewal.
                case TermResponse.Reserved _, TermResponse.Cordoned _, TermResponse.Paused _ -> {}
                // PostgreSQL was promoted. The leader either repeats the renewal immediately or steps down.
                case TermResponse.Inherited _ -> {}
            }
        }
    }

    private void recordGranted(String store) {
        renewals(store, "granted").increment();
        lastGrantedSeconds.put(store, System.currentTimeMillis() / 1e3);
    }

    private Counter renewals(String store, String outcome) {
        return registry.counter("incumbent.beats", "store", store, "outcome", outcome);
    }
}
