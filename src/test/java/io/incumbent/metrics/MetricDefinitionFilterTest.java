package io.incumbent.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import io.incumbent.platform.config.RunMode;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class MetricDefinitionFilterTest {

    private final SimpleMeterRegistry registry = new SimpleMeterRegistry();

    @Test
    void addsGroupAndTargetTags() {
        registry.config().meterFilter(new MetricDefinitionFilter(Optional.of("orders"), RunMode.SERVE));

        assertThat(registry.counter("incumbent.beats").getId().getTags()).hasToString("[tag(group=orders)]");
        for (var name : new String[] {"incumbent.deliveries", "incumbent.delivery.held", "incumbent.dispatch.dead"}) {
            assertThat(registry.counter(name).getId().getTags())
                    .hasToString("[tag(group=orders), tag(target=default)]");
        }
        assertThat(registry.counter("jvm.classes").getId().getTags()).isEmpty();
    }
}
