package io.incumbent.metrics;

import io.incumbent.platform.config.InstanceIdentity;
import io.incumbent.platform.config.RunMode;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.Tag;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.config.MeterFilter;
import io.micrometer.core.instrument.config.MeterFilterReply;
import io.micrometer.core.instrument.distribution.DistributionStatisticConfig;
import jakarta.inject.Singleton;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.eclipse.microprofile.config.inject.ConfigProperty;

/**
 * Applies each {@link MetricDefinition} to its meters and adds the common labels: {@code group} on every Incumbent
 * metric, and {@code target} on queue and delivery metrics. With these labels in place, existing queries keep working
 * if a process ever has several groups or targets.
 */
@Singleton
class MetricDefinitionFilter implements MeterFilter {

    private static final double NANOS_PER_MILLI = 1e6;

    private static final List<String> TARGET_PREFIXES =
            List.of("incumbent.deliver", "incumbent.dispatch.", "incumbent.queue.");

    /** The {@code target} label, which is always {@code default}. Per-source targets use the {@code source} label. */
    private static final Tag TARGET = Tag.of("target", "default");

    private final Map<String, MetricDefinition> definitions = MetricDefinition.ALL.stream()
            .collect(Collectors.toUnmodifiableMap(MetricDefinition::name, Function.identity()));
    private final Tag group;
    private final RunMode runMode;

    MetricDefinitionFilter(@ConfigProperty(name = "incumbent.election.group") Optional<String> group, RunMode runMode) {
        this.runMode = runMode;
        this.group = Tag.of("group", group.orElse(InstanceIdentity.NO_GROUP));
    }

    /** Drops Incumbent's metrics in an observer, which would otherwise look like a group without a leader. */
    @Override
    public MeterFilterReply accept(Meter.Id id) {
        return runMode == RunMode.OBSERVE && id.getName().startsWith("incumbent.")
                ? MeterFilterReply.DENY
                : MeterFilterReply.NEUTRAL;
    }

    @Override
    public Meter.Id map(Meter.Id id) {
        var definition = definitions.get(id.getName());
        if (definition == null) {
            return id;
        }

        boolean hasTarget = TARGET_PREFIXES.stream().anyMatch(id.getName()::startsWith);
        var tags = Tags.of(id.getTags()).and(hasTarget ? List.of(group, TARGET) : List.of(group));
        var unit = definition.unit().orElse(id.getBaseUnit());
        return new Meter.Id(id.getName(), tags, unit, definition.description(), id.getType());
    }

    @Override
    public DistributionStatisticConfig configure(Meter.Id id, DistributionStatisticConfig config) {
        var definition = definitions.get(id.getName());
        if (definition == null || definition.buckets().isEmpty()) {
            return config;
        }

        // Micrometer expects the buckets of a timer in nanoseconds.
        double scale = id.getType() == Meter.Type.TIMER ? NANOS_PER_MILLI : 1;
        var bounds = definition.buckets().stream().mapToDouble(bound -> scale * bound);
        return DistributionStatisticConfig.builder()
                .serviceLevelObjectives(bounds.toArray())
                .build()
                .merge(config);
    }
}
