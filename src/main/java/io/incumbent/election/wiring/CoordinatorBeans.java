package io.incumbent.election.wiring;

import io.incumbent.election.AdvertisedAddress;
import io.incumbent.election.ElectionProperties;
import io.incumbent.election.FenceTimeout;
import io.incumbent.election.ProgramFailover;
import io.incumbent.election.WorkKind;
import io.incumbent.election.WorkMonitor;
import io.incumbent.election.eligibility.Advertisement;
import io.incumbent.election.eligibility.ApplicationConfig;
import io.incumbent.election.eligibility.Eligibility;
import io.incumbent.election.eligibility.HealthSettings;
import io.incumbent.election.fence.FenceConfig;
import io.incumbent.election.handover.CommandHandler;
import io.incumbent.election.handover.GroupPoller;
import io.incumbent.election.handover.Handover;
import io.incumbent.election.loop.CurrentRole;
import io.incumbent.election.loop.Inbox;
import io.incumbent.election.loop.LeadershipNotifier;
import io.incumbent.election.loop.SplitBrainLog;
import io.incumbent.election.loop.TransitionListener;
import io.incumbent.election.loop.WatchDuty;
import io.incumbent.election.monitoring.LeadershipLogConfig;
import io.incumbent.election.postgres.InstanceHeartbeatConfig;
import io.incumbent.election.protocol.Timing;
import io.incumbent.election.restart.LockedFile;
import io.incumbent.election.store.ElectionStores;
import io.incumbent.election.store.Threads;
import io.incumbent.election.wiring.ElectionFactory.ElectionComponents;
import io.incumbent.platform.config.ConfigKeys;
import io.incumbent.platform.config.ConfigRules;
import io.incumbent.platform.config.InstanceIdentity;
import io.incumbent.platform.config.RunMode;
import io.incumbent.platform.logging.Log;
import io.incumbent.platform.probe.ProgramProbes;
import io.incumbent.platform.time.SystemTicker;
import io.incumbent.platform.time.Ticker;
import io.micrometer.core.instrument.MeterRegistry;
import io.vertx.core.Vertx;
import jakarta.enterprise.inject.Produces;
import jakarta.inject.Singleton;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Optional;
import java.util.random.RandomGenerator;
import org.eclipse.microprofile.config.Config;
import org.eclipse.microprofile.config.inject.ConfigProperty;

/** Creates the production environment of the election, and exposes the parts that other beans use. */
@Singleton
final class CoordinatorBeans {

    private final ElectionConfig config;

    CoordinatorBeans(ElectionConfig config) {
        this.config = config;
    }

    @Produces
    @Singleton
    Ticker ticker() {
        return SystemTicker.create(Log.of(Ticker.class)::warn);
    }

    @Produces
    @Singleton
    Timing timing(Config sources) {
        return TimingDerivation.of(config, key -> ConfigKeys.isSetByUser(sources.getConfigValue(key)))
                .timing();
    }

    @Produces
    @Singleton
    ElectionProperties properties(Timing timing, ApplicationConfig application) {
        return new ElectionProperties(
                timing.trust(),
                timing.worstCaseFailover(),
                /* noticeTime= */ timing.renewInterval()
                        .plus(timing.callTimeout().multipliedBy(2)),
                timing.databaseOutageLimit().orElse(Duration.ZERO),
                application.healthUrl().isPresent());
    }

    @Produces
    @Singleton
    FenceTimeout fenceTimeout(FenceConfig fence) {
        return fence::limit;
    }

    /** Uses a secure generator, so that two processes are very unlikely to generate the same instance ID. */
    @Produces
    @Singleton
    RandomGenerator random() {
        return new SecureRandom();
    }

    @Produces
    @Singleton
    InstanceIdentity identity(
            InstanceConfig instance,
            RunMode mode,
            @ConfigProperty(name = "quarkus.application.version") String version,
            RandomGenerator random) {
        return ElectionSettings.identity(config, instance, mode, version, random);
    }

    @Produces
    @Singleton
    Advertisement advertisement(
            InstanceConfig instance, WorkKind work, AdvertisedAddress address, Ticker ticker, Inbox inbox) {
        return new Advertisement(
                new Eligibility(ticker, inbox, instance.eligible()), instance.priority(), work, address.url());
    }

    @Produces
    @Singleton
    WorkMonitor work(Advertisement advertisement) {
        return advertisement.eligibility().work();
    }

    @Produces
    @Singleton
    ElectionSettings settings(
            InstanceIdentity identity,
            Timing timing,
            ApplicationConfig application,
            InstanceHeartbeatConfig heartbeat,
            LeadershipLogConfig log) {
        return ElectionSettings.of(identity, config, timing, application, heartbeat, log);
    }

    @Produces
    @Singleton
    Environment.Host host(
            InstanceConfig instance, ApplicationConfig application, Optional<ProgramProbes> program, Vertx vertx) {
        ConfigRules.requireBetween(
                "incumbent.application.stop-timeout",
                application.stopTimeout(),
                Duration.ZERO,
                Duration.ofDays(1),
                Duration.ofSeconds(10));
        return new Environment.Host(
                () -> LockedFile.open(instance.runtimeDirectory()),
                // A short TTL shortens the renew interval of Timing, but not the response time of the application.
                // Health checks therefore use the configured interval.
                HealthSettings.of(application, config.renewInterval(), program, vertx),
                application.socket().map(_ -> application.stopTimeout()));
    }

    @Produces
    @Singleton
    ElectionComponents election(
            ElectionSettings settings,
            Ticker ticker,
            RandomGenerator random,
            Inbox inbox,
            Advertisement advertisement,
            Environment.Stores stores,
            Environment.Host host,
            MeterRegistry meters) {
        var clocks = new Environment.Clocks(ticker, InstantSource.system());
        TransitionListener noObserver = (_, _, _, _) -> {};
        return ElectionFactory.create(
                settings,
                new Environment(
                        clocks, Threads.VIRTUAL, random, inbox, advertisement, stores, host, meters, noObserver));
    }

    @Produces
    @Singleton
    LeadershipNotifier notifier(ElectionComponents election) {
        return election.notifier();
    }

    @Produces
    @Singleton
    Handover handover(ElectionComponents election) {
        return election.handover();
    }

    @Produces
    @Singleton
    GroupPoller poller(ElectionComponents election) {
        return election.poller();
    }

    @Produces
    @Singleton
    CommandHandler operators(ElectionComponents election) {
        return election.operators();
    }

    @Produces
    @Singleton
    ProgramFailover programFailover(ElectionComponents election) {
        return election.programFailover();
    }

    @Produces
    @Singleton
    WatchDuty watchDuty(ElectionComponents election) {
        return election.watchDuty();
    }

    @Produces
    @Singleton
    CurrentRole currentRole(ElectionComponents election) {
        return election.currentRole();
    }

    @Produces
    @Singleton
    ElectionStores stores(ElectionComponents election) {
        return election.stores();
    }

    @Produces
    @Singleton
    SplitBrainLog splitBrains(ElectionComponents election) {
        return election.splitBrains();
    }
}
