package io.incumbent.check;

import io.incumbent.api.access.AccessConfig;
import io.incumbent.platform.time.Ticker;
import io.incumbent.webhook.dispatch.delivery.DeliveryConfig;
import io.incumbent.webhook.dispatch.delivery.TargetProbe;
import io.incumbent.webhook.dispatch.queue.DispatchConfig;
import io.incumbent.webhook.dispatch.queue.DispatchConfig.Authentication;
import io.incumbent.webhook.intake.SignalsConfig;
import io.incumbent.webhook.intake.schedule.SchedulesConfig;
import io.incumbent.webhook.intake.source.SourcesConfig;
import io.quarkus.runtime.configuration.ConfigUtils;
import io.vertx.core.Vertx;
import jakarta.inject.Singleton;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;

/** Selects a check for each delivery target, and reports the sources whose signals nothing would process. */
@Singleton
class TargetChecklist {

    private static final String NAME = "target";

    private final List<Check> checks = new ArrayList<>();

    TargetChecklist(
            DispatchConfig dispatch,
            DeliveryConfig delivery,
            SourcesConfig sources,
            SignalsConfig signals,
            SchedulesConfig schedules,
            AccessConfig access,
            Vertx vertx,
            Ticker ticker) {
        var undelivered = sourcesWithoutTarget(sources, signals, schedules);
        if (dispatch.url().isEmpty() && !undelivered.isEmpty()) {
            boolean allowsWorkers = allowsWorkers(dispatch, access);
            checks.add(new SingleCheck(NAME, () -> withoutTarget(undelivered, allowsWorkers)));
        }
        Function<URI, TargetProbe> probeOf = url -> new TargetProbe(url, delivery, System.getenv(), vertx, ticker);
        dispatch.url()
                .ifPresent(
                        url -> checks.add(EndpointChecks.target(NAME, "incumbent.dispatch.url", probeOf.apply(url))));
        new TreeMap<>(sources.all()).forEach((name, source) -> {
            var key = "incumbent.sources." + name + ".url";
            source.url()
                    .ifPresent(url -> checks.add(EndpointChecks.target(NAME + "." + name, key, probeOf.apply(url))));
        });
        if (checks.isEmpty()) {
            checks.add(SingleCheck.skipped(NAME, "No delivery target is configured."));
        }
    }

    List<Check> checks() {
        return checks;
    }

    /** Returns the sources that can receive signals, but have no target of their own. */
    private static Set<String> sourcesWithoutTarget(
            SourcesConfig sources, SignalsConfig signals, SchedulesConfig schedules) {
        var names = new TreeSet<>(sources.all().keySet());
        schedules.all().forEach((name, schedule) -> names.add(schedule.source().orElse(name)));
        // The default source needs no declaration. Authentication without any named source shows that it is in use.
        if (signals.authentication().isPresent() && sources.all().isEmpty()) {
            names.add("default");
        }
        names.removeAll(sources.namesWithTarget());
        return names;
    }

    /** Returns whether pull workers can claim signals. Operator tokens could too, but do not imply a worker. */
    private static boolean allowsWorkers(DispatchConfig dispatch, AccessConfig access) {
        boolean queueIsOpen = dispatch.authentication()
                .map(Authentication.NONE::equals)
                .orElseGet(() -> !ConfigUtils.isProfileActive("prod"));
        return queueIsOpen
                || dispatch.bearerTokens().isPresent()
                || access.workersFile().isPresent()
                || access.workers().isPresent();
    }

    private static Result withoutTarget(Set<String> sources, boolean allowsWorkers) {
        var names = String.join(", ", sources);
        return allowsWorkers
                ? Result.skipped(
                        NAME,
                        "These sources rely on pull workers: " + names
                                + ". This check cannot tell whether any are running.")
                : Result.warning(
                        NAME,
                        "These sources have no delivery target, and there are no credentials for pull workers, so their"
                                + " signals would stay in the queue: " + names + ".",
                        "Set incumbent.dispatch.url or the source's url. For pull workers, set"
                                + " incumbent.access.workers-file.");
    }
}
