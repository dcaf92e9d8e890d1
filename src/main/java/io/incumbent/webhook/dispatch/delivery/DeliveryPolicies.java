package io.incumbent.webhook.dispatch.delivery;

import static java.util.stream.Collectors.toUnmodifiableMap;

import io.incumbent.platform.config.ConfigKeys;
import io.incumbent.webhook.dispatch.queue.ClaimLeases;
import io.incumbent.webhook.dispatch.queue.DispatchConfig;
import io.incumbent.webhook.dispatch.queue.Expiry;
import io.incumbent.webhook.dispatch.queue.MaxAge;
import io.incumbent.webhook.dispatch.queue.SourceSelection;
import io.incumbent.webhook.intake.source.Provider;
import io.incumbent.webhook.intake.source.ProviderTable;
import io.incumbent.webhook.intake.source.SourcesConfig;
import io.quarkus.runtime.configuration.ConfigurationException;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import org.eclipse.microprofile.config.Config;

/** The {@link DeliveryPolicy} of every source. */
@Singleton
public class DeliveryPolicies implements Expiry {

    private final DeliveryPolicy global;
    private final Map<String, DeliveryPolicy> bySource = new HashMap<>();

    @Inject
    DeliveryPolicies(DeliveryConfig delivery, DispatchConfig dispatch, SourcesConfig sources, Config config) {
        this(delivery, dispatch, sources, (String key) -> ConfigKeys.isSetByUser(config.getConfigValue(key)));
    }

    /** @throws ConfigurationException if a delivery setting of a source is invalid */
    DeliveryPolicies(
            DeliveryConfig delivery, DispatchConfig dispatch, SourcesConfig sources, Predicate<String> isSetByUser) {
        this.global = DeliveryPolicy.global(delivery, dispatch);
        Map<String, Provider> providers = sources.all().isEmpty() ? Map.of() : ProviderTable.load();
        sources.all().forEach((name, source) -> {
            var provider = source.scheme().map(providers::get); // The intake rejects an unknown scheme.
            var parser = new DeliveryPolicyParser(name, source, provider, isSetByUser);
            bySource.put(name, parser.parse(global, delivery.breakerInitialDelay()));
        });
    }

    DeliveryPolicy of(String source) {
        return bySource.getOrDefault(source, global);
    }

    public ClaimLeases claimLeases(SourceSelection sources) {
        return new ClaimLeases(global.claimLease(), overrides(sources, DeliveryPolicy::claimLease));
    }

    /** Returns the sources that probe a target more often than its circuit breaker does, with their intervals. */
    public Map<String, Duration> probeIntervals(SourceSelection sources) {
        return overrides(sources, DeliveryPolicy::breakerMaxDelay);
    }

    /** Returns the selected sources for which a setting differs from the global one, with their values. */
    private Map<String, Duration> overrides(SourceSelection sources, Function<DeliveryPolicy, Duration> setting) {
        return bySource.keySet().stream()
                .filter(name ->
                        sources.contains(name) && !setting.apply(of(name)).equals(setting.apply(global)))
                .collect(toUnmodifiableMap(name -> name, name -> setting.apply(of(name))));
    }

    @Override
    public Optional<MaxAge> maxAge(String source) {
        return of(source).expiryAge();
    }

    @Override
    public Set<String> configuredSources() {
        return Set.copyOf(bySource.keySet());
    }
}
