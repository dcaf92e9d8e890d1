package io.incumbent.webhook.dispatch;

import io.incumbent.election.Leadership;
import io.incumbent.election.WorkMonitor;
import io.incumbent.platform.auth.StandardWebhooks;
import io.incumbent.platform.config.ConfigRules;
import io.incumbent.platform.config.InstanceIdentity;
import io.incumbent.platform.database.connection.ChannelListener;
import io.incumbent.platform.database.connection.ConnectionPool;
import io.incumbent.platform.database.driver.DatabaseErrorMessage;
import io.incumbent.platform.loop.Loops;
import io.incumbent.platform.time.Ticker;
import io.incumbent.webhook.dispatch.delivery.DeliveryConfig;
import io.incumbent.webhook.dispatch.delivery.DeliveryHandler;
import io.incumbent.webhook.dispatch.delivery.DeliveryPolicies;
import io.incumbent.webhook.dispatch.delivery.DeliverySettings;
import io.incumbent.webhook.dispatch.delivery.DeliveryTimeouts;
import io.incumbent.webhook.dispatch.delivery.HttpDelivery;
import io.incumbent.webhook.dispatch.delivery.Target;
import io.incumbent.webhook.dispatch.queue.ClaimStore;
import io.incumbent.webhook.dispatch.queue.DispatchConfig;
import io.incumbent.webhook.dispatch.queue.QueueMaintenance;
import io.incumbent.webhook.dispatch.queue.SourceSelection;
import io.incumbent.webhook.intake.schedule.SchedulesConfig;
import io.incumbent.webhook.intake.source.SourcesConfig;
import io.incumbent.webhook.signal.LocalWakeup;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.quarkus.runtime.configuration.ConfigurationException;
import jakarta.inject.Singleton;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * Runs this instance's dispatchers, one for each delivery target, for the life of the process. If no target is
 * configured, no dispatcher runs and pull workers claim the signals over HTTP instead.
 */
@Singleton
public class DispatchService {

    private static final String PREFIX = "incumbent.dispatch.";
    private static final int MAX_COUNT_SETTING = 10_000;

    /** The metric tag that distinguishes targets when there is more than one. */
    private static final String SOURCE_TAG = "source";

    /** Each target has its own dispatcher, so that a slow or failing target does not delay the others. */
    private final List<Route> routes;

    private final QueueMaintenance maintenance;
    private final DispatchEligibility eligibility;
    private final OutageLogs outageLogs;
    private final DispatchConfig config;
    private final DeliveryPolicies policies;
    private final InstanceIdentity identity;
    private final Ticker ticker;
    private final Loops loops;
    private final LocalWakeup wakeup;
    private final ConnectionPool connections;
    private final ChannelListener listener;
    private final Executor threads = DatabaseCalls.newExecutor();
    private volatile Optional<RunningComponents> running = Optional.empty();

    /** A set of sources, with the claim store and the handler that deliver their signals. */
    private record Route(SourceSelection sources, ClaimStore claims, DeliveryHandler handler) {}

    private record RunningComponents(List<Dispatcher> dispatchers, ChannelListener.Subscription subscription) {}

    /**
     * Validates the dispatch and delivery settings, even if no target is configured.
     *
     * @throws ConfigurationException if a setting is invalid
     */
    DispatchService(
            ClaimStore claims,
            QueueMaintenance maintenance,
            Leadership leadership,
            WorkMonitor work,
            DatabaseErrorMessage errorMessage,
            DispatchConfig config,
            DeliveryConfig delivery,
            SourcesConfig sources,
            SchedulesConfig schedules,
            DeliveryPolicies policies,
            InstanceIdentity identity,
            DeliveryEventLoop eventLoop,
            Ticker ticker,
            ConnectionPool connections,
            ChannelListener listener,
            LocalWakeup wakeup,
            MeterRegistry meters,
            Loops loops) {
        validate(config);
        DeliverySettings.validate(delivery);
        var targets = createTargets(config, delivery, sources, schedules);
        // Registration requires a working database, so isRegistered also implies that the database is ready.
        this.eligibility = new DispatchEligibility(
                leadership, config.workers(), () -> identity.isRegistered() && work.acceptsDeliveries());
        this.routes = targets.entrySet().stream()
                .map(entry -> new Route(
                        entry.getKey(),
                        claims.withMemoryPartition(targets.size()),
                        new HttpDelivery(
                                identity.group(),
                                entry.getValue(),
                                delivery,
                                policies,
                                leadership::confirm,
                                eligibility::isResponsible,
                                eventLoop.vertx(),
                                ticker,
                                meters)))
                .toList();
        this.maintenance = maintenance;
        this.outageLogs = new OutageLogs(
                error -> errorMessage.explain(error).withoutRetry().toLogMessage());
        this.config = config;
        this.policies = policies;
        this.identity = identity;
        this.ticker = ticker;
        this.loops = loops;
        this.wakeup = wakeup;
        this.connections = connections;
        this.listener = listener;
    }

    private static Map<SourceSelection, Target> createTargets(
            DispatchConfig config, DeliveryConfig delivery, SourcesConfig sources, SchedulesConfig schedules) {
        var sourcesWithUrl = sources.namesWithTarget();
        var timeouts = DeliveryTimeouts.of(sources, schedules);

        // Prometheus treats an empty label as absent, so the default target keeps the same time series when other
        // targets are added.
        var defaultTags = sourcesWithUrl.isEmpty() ? Tags.empty() : Tags.of(SOURCE_TAG, "");

        var targets = new HashMap<SourceSelection, Target>();
        config.url()
                .ifPresent(url -> targets.put(
                        SourceSelection.except(sourcesWithUrl),
                        Target.of(url, config.maxInFlight(), delivery, timeouts, defaultTags)));
        for (var name : sourcesWithUrl) {
            var source = Objects.requireNonNull(sources.all().get(name));
            var tags = Tags.of(SOURCE_TAG, name);
            var defaults = Target.of(source.url().orElseThrow(), config.maxInFlight(), delivery, timeouts, tags);
            targets.put(SourceSelection.of(List.of(name)), withSourceSettings(defaults, name, source));
        }
        return targets;
    }

    private static Target withSourceSettings(Target defaults, String name, SourcesConfig.Entry source) {
        var prefix = "incumbent.sources." + name + ".";
        int maxInFlight = source.maxInFlight().orElse(defaults.maxInFlight());
        ConfigRules.requireBetween(prefix + "max-in-flight", maxInFlight, 1, MAX_COUNT_SETTING, 32);
        source.rate().ifPresent(rate -> ConfigRules.requireBetween(prefix + "rate", rate, 0.01, 1_000_000.0, 50.0));
        return new Target(
                prefix + "url",
                defaults.url(),
                maxInFlight,
                source.rate().isPresent() ? source.rate() : defaults.rate(),
                source.deliverySecrets()
                        .map(secrets -> StandardWebhooks.of(prefix + "delivery-secrets", secrets))
                        .or(defaults::signer),
                source.authorization().or(defaults::authorization),
                defaults.timeouts(),
                defaults.tags());
    }

    /** The last argument of each rule is the example value that its error message suggests. */
    private static void validate(DispatchConfig config) {
        ConfigRules.requireBetween(PREFIX + "max-in-flight", config.maxInFlight(), 1, MAX_COUNT_SETTING, 32);
        ConfigRules.requireBetween(PREFIX + "batch", config.batch(), 1, MAX_COUNT_SETTING, 100);
        DeliverySettings.checkClaimLease(PREFIX + "claim-lease", config.claimLease());
        ConfigRules.requireAtLeast(
                PREFIX + "poll-interval", config.pollInterval(), Duration.ofMillis(10), Duration.ofSeconds(5));
        ConfigRules.requireAtLeast(
                PREFIX + "drain-timeout", config.drainTimeout(), Duration.ZERO, Duration.ofSeconds(5));
    }

    public boolean hasTargets() {
        return !routes.isEmpty();
    }

    /** Starts the dispatchers. Call this only once. */
    public void start() {
        if (routes.isEmpty()) {
            return;
        }
        var group = identity.group();
        var dispatchers = routes.stream().map(this::createDispatcher).toList();
        Runnable wakeDispatchers = () -> dispatchers.forEach(Dispatcher::wake);
        var notifier = new QueueNotifier(connections, threads, loops);
        wakeup.onSignalsDue(() -> {
            wakeDispatchers.run();
            if (eligibility.otherInstancesMayDeliver()) {
                notifier.notifyInstances(group);
            }
        });

        dispatchers.forEach(Dispatcher::start);
        var subscription = listener.subscribe(
                QueueSubscriber.CHANNEL, new QueueSubscriber(group, eligibility::canClaim, wakeDispatchers));
        running = Optional.of(new RunningComponents(dispatchers, subscription));
    }

    private Dispatcher createDispatcher(Route route) {
        return new Dispatcher(
                route.claims(),
                maintenance,
                route.handler(),
                route.sources(),
                eligibility,
                config,
                policies,
                identity::instance,
                ticker,
                threads,
                loops,
                outageLogs);
    }

    /**
     * Starts no new deliveries, and blocks until the outcomes of all in-flight deliveries are recorded or the drain
     * timeout expires. Deliveries that take longer continue and keep their claims.
     *
     * @param urgent ends the wait as soon as it returns true
     */
    public void pause(BooleanSupplier urgent) {
        forEachDispatcher(dispatcher -> dispatcher.pause(urgent));
    }

    /** Starts deliveries again after {@link #pause}. */
    public void resume() {
        running.ifPresent(components -> components.dispatchers().forEach(Dispatcher::resume));
    }

    /** Pauses the dispatchers and stops them permanently. The claims of unfinished deliveries then expire. */
    public void stop() {
        forEachDispatcher(Dispatcher::stop);
        running.ifPresent(components -> components.subscription().close());
        running = Optional.empty();
    }

    /** Runs a blocking action on all dispatchers in parallel, and waits for it to finish. */
    private void forEachDispatcher(Consumer<Dispatcher> action) {
        running.ifPresent(components -> {
            try (var actions = Executors.newVirtualThreadPerTaskExecutor()) {
                components.dispatchers().forEach(dispatcher -> actions.execute(() -> action.accept(dispatcher)));
            }
        });
    }
}
