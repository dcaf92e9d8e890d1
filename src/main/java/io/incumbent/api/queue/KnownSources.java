package io.incumbent.api.queue;

import io.incumbent.webhook.intake.schedule.SchedulesConfig;
import io.incumbent.webhook.intake.source.SourcesConfig;
import io.incumbent.webhook.query.SignalQueries;
import jakarta.inject.Singleton;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/** The names of the known sources. They are used to detect a misspelled name in a request to the API. */
@Singleton
class KnownSources {

    private static final int MAX_LISTED = 1000;

    private final Set<String> configured = new HashSet<>(Set.of("default"));
    private final boolean acceptsAnyName;
    private final SignalQueries signals;

    KnownSources(SourcesConfig sources, SchedulesConfig schedules, SignalQueries signals) {
        configured.addAll(sources.all().keySet());
        schedules
                .all()
                .forEach((name, schedule) -> configured.add(schedule.source().orElse(name)));
        this.acceptsAnyName = sources.all().isEmpty();
        this.signals = signals;
    }

    boolean canReceiveSignals(String source) {
        return acceptsAnyName || configured.contains(source);
    }

    /** Returns the sources that are configured or have stored signals, or empty if there are too many to list. */
    Optional<List<String>> list() {
        var names = new TreeSet<>(configured);
        names.addAll(signals.sources(MAX_LISTED + 1));
        return names.size() > MAX_LISTED ? Optional.empty() : Optional.of(List.copyOf(names));
    }
}
