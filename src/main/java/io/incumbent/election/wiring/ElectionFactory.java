package io.incumbent.election.wiring;

import io.incumbent.election.ProgramFailover;
import io.incumbent.election.consent.ConsentCalls;
import io.incumbent.election.consent.ConsentDriver;
import io.incumbent.election.consent.DepartureNotice;
import io.incumbent.election.consent.RideThroughOutlook;
import io.incumbent.election.eligibility.ApplicationHealth;
import io.incumbent.election.handover.CommandHandler;
import io.incumbent.election.handover.Failback;
import io.incumbent.election.handover.FailedProgram;
import io.incumbent.election.handover.FailingLeader;
import io.incumbent.election.handover.GroupPoller;
import io.incumbent.election.handover.Handover;
import io.incumbent.election.handover.HandoverWindow;
import io.incumbent.election.handover.LeaderWithoutWork;
import io.incumbent.election.history.GapReport;
import io.incumbent.election.loop.BidPrecedence;
import io.incumbent.election.loop.BlockingTask;
import io.incumbent.election.loop.ClockJumpWatch;
import io.incumbent.election.loop.CommandExecutor;
import io.incumbent.election.loop.CrashRelease;
import io.incumbent.election.loop.CurrentRole;
import io.incumbent.election.loop.EarlyLogin;
import io.incumbent.election.loop.ElectionDriver;
import io.incumbent.election.loop.HealthCheckTask;
import io.incumbent.election.loop.InstanceHeartbeat;
import io.incumbent.election.loop.LeadershipNotifier;
import io.incumbent.election.loop.NotificationDispatcher;
import io.incumbent.election.loop.NotificationSubscription;
import io.incumbent.election.loop.PauseRefusal;
import io.incumbent.election.loop.PollListener;
import io.incumbent.election.loop.Registrar;
import io.incumbent.election.loop.Releases;
import io.incumbent.election.loop.SplitBrainCheck;
import io.incumbent.election.loop.SplitBrainLog;
import io.incumbent.election.loop.StoreAccess;
import io.incumbent.election.loop.StoreCheck;
import io.incumbent.election.loop.TermConfirmation;
import io.incumbent.election.loop.UnmanagedApplication;
import io.incumbent.election.loop.WatchDuty;
import io.incumbent.election.monitoring.LeaderChangeLog;
import io.incumbent.election.monitoring.LeaderlessMonitor;
import io.incumbent.election.monitoring.LeadershipLog;
import io.incumbent.election.monitoring.PromotionLog;
import io.incumbent.election.monitoring.RideThroughLog;
import io.incumbent.election.protocol.Election;
import io.incumbent.election.redis.OtherDatabaseGuard;
import io.incumbent.election.restart.RuntimeDirectory;
import io.incumbent.election.session.Sessions;
import io.incumbent.election.status.LeadershipStateReader;
import io.incumbent.election.status.StateObserver;
import io.incumbent.election.status.WaitDiagnosis;
import io.incumbent.election.store.ClaimPreparation;
import io.incumbent.election.store.ElectionStores;
import io.incumbent.election.store.LeaseStoreType;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Assembles the election for production, the tests and the simulation. It starts no thread and calls no store. */
public final class ElectionFactory {

    private ElectionFactory() {}

    public static ElectionComponents create(ElectionSettings settings, Environment environment) {
        var identity = settings.identity();
        var timing = settings.timing();
        var ticker = environment.clocks().ticker();
        var threads = environment.threads();
        var inbox = environment.inbox();
        var advertisement = environment.advertisement();
        var eligibility = advertisement.eligibility();
        var host = environment.host();
        var backend = environment.stores(); // The raw stores, which ElectionStores calls with timeouts.
        var calls = backend.calls();

        // The stores. A Redis server may be shared with instances that use another database, so its lease is guarded.
        Optional<OtherDatabaseGuard> databaseGuard = settings.leaseStore() == LeaseStoreType.REDIS
                ? Optional.of(new OtherDatabaseGuard(backend.lease(), identity.group(), timing, ticker, eligibility))
                : Optional.empty();
        var lease = databaseGuard.isPresent() ? databaseGuard.get() : backend.lease();
        var stores = new ElectionStores(lease, backend.terms(), calls, timing.callTimeout());
        var access = new StoreAccess(stores, backend.lockBlocker());

        // The local state.
        var currentRole = new CurrentRole(ticker);
        var directory = new RuntimeDirectory(host.restartFile(), ticker);
        var health = host.healthCheck().map(check -> new ApplicationHealth(eligibility, check));

        // Handovers and application sessions.
        var preparation = new ClaimPreparation(stores, threads);
        var consentCalls = backend.consents().map(it -> new ConsentCalls(stores, it, preparation, inbox));
        var departure = new DepartureNotice(identity, timing, currentRole, consentCalls);
        var releases = new Releases(timing, ticker, stores, inbox);
        var handover = new Handover(
                identity,
                timing,
                ticker,
                threads,
                currentRole,
                advertisement,
                inbox,
                stores,
                preparation,
                releases,
                departure::send);
        var sessionSettings = host.sessionStopTimeout()
                .map(timeout ->
                        new Sessions.Settings(identity.group(), timing.trust(), timeout, backend.database()::schema));
        var sessions = sessionSettings.map(
                it -> new Sessions(it, ticker, threads, currentRole, eligibility, directory, handover::onSessionEnded));
        var handoverWindow = new HandoverWindow();

        // The poll of PostgreSQL and its listeners.
        var watchDuty = new WatchDuty(identity, currentRole);
        var precedence = new BidPrecedence(timing, advertisement, inbox);
        var failingLeader = new FailingLeader(eligibility, timing, settings.healthBackoff(), threads, handover);

        var operators = new CommandHandler(eligibility, inbox, stores, handover);
        var programFailover = new FailedProgram(advertisement, timing, access, threads, handover);
        PollListener updateEligibility = (poll, _, sentAt) -> eligibility.onPoll(poll, sentAt, timing.renewInterval());
        // The first update of the eligibility lets a program start, which needs the standbys of the same poll.
        var pollListeners =
                new ArrayList<>(List.of(programFailover, updateEligibility, precedence, failingLeader, watchDuty));
        pollListeners.add(new LeaderWithoutWork(
                timing, advertisement.priority(), settings.failbackDelay().isPresent(), handover));
        settings.failbackDelay()
                .ifPresent(delay -> pollListeners.add(new Failback(delay, timing, advertisement.priority(), handover)));
        var outlook = backend.consents().map(it -> new RideThroughOutlook(timing, it.replicas(), calls, advertisement));
        outlook.ifPresent(pollListeners::add);
        var poller = new GroupPoller(identity, timing, ticker, inbox, stores, handover, operators, pollListeners);

        // Notifications, and the consent of this instance to a ride-through.
        var earlyLogin = new EarlyLogin(stores, preparation);
        var dispatcher = new NotificationDispatcher(identity, inbox, List.of(handover, poller, earlyLogin));
        var subscription = backend.subscribe().apply(stores, dispatcher);
        var consent = consentCalls.map(
                it -> new ConsentDriver(timing, ticker, it, outlook.orElseThrow(), eligibility, subscription));
        var notifier = new LeadershipNotifier();
        var diagnosis = new WaitDiagnosis(backend.database(), calls::status, eligibility, backend.lockBlocker());
        var gaps = new GapReport(backend.terms()::recordGapCause, ticker);
        var splitBrains = new SplitBrainLog(environment.meters(), settings.leaseStore());

        // The listeners, in the order in which they are called. The notifier precedes the logs, so that slow console
        // output cannot delay the reaction to a lost leadership.
        var listeners = new ArrayList<>(List.of(
                handoverWindow, diagnosis, notifier, handover, precedence, releases, new PauseRefusal(eligibility)));
        // EarlyLogin announces that the term is being released. Without Redis, the announcement would use the same
        // connection as the release and delay it.
        if (settings.leaseStore() == LeaseStoreType.REDIS) {
            listeners.add(earlyLogin);
        }
        sessions.ifPresent(listeners::add);
        boolean hasOnlyHealthCheck = sessions.isEmpty() && health.isPresent();
        if (hasOnlyHealthCheck && !eligibility.work().current().checksProgram()) {
            listeners.addFirst(new UnmanagedApplication(eligibility.work()));
        }
        databaseGuard.ifPresent(listeners::add);
        consent.ifPresent(it -> listeners.addAll(List.of(it, departure)));
        timing.databaseOutageLimit()
                .ifPresent(limit -> listeners.addAll(List.of(poller.memberRefresh(), new RideThroughLog(limit))));
        listeners.addAll(List.of(
                failingLeader,
                poller.rankRefresh(eligibility),
                new LeadershipLog(
                        identity,
                        timing,
                        settings.leadershipLevel(),
                        splitBrains,
                        environment.meters(),
                        ticker,
                        settings.leaseStore()),
                new PromotionLog(),
                new LeaderChangeLog(backend.termBefore(), threads),
                new LeaderlessMonitor(timing, diagnosis, calls::status, gaps),
                environment.observer()));

        // The periodic tasks of the election thread.
        var tasks = new ArrayList<>(List.of(
                new InstanceHeartbeat(timing, advertisement, stores, ticker, settings.heartbeatInterval()),
                new CrashRelease(timing, stores, ticker, directory),
                poller,
                subscription,
                new SplitBrainCheck(timing, ticker, stores, inbox, settings.consistencyCheckInterval(), splitBrains),
                new BlockingTask(timing.renewInterval(), ticker, threads, gaps)));
        tasks.addAll(StoreCheck.ofBothStores(access, settings.leaseStore(), timing, eligibility, ticker.nanos()));
        health.ifPresent(it -> tasks.add(new HealthCheckTask(it, eligibility.work(), ticker, threads, inbox)));

        // The state machine, and the executor of its commands.
        CommandExecutor.Drain drain = (timeout, done) -> backend.fencedWork()
                .drain(timeout, () -> notifier.workInProgress().thenRun(done));
        var executor =
                new CommandExecutor(timing, ticker, stores, backend.consents(), preparation, releases, inbox, drain);
        var driver = new ElectionDriver(
                new Election(timing, environment.random()),
                currentRole,
                ticker,
                new ClockJumpWatch(ticker, environment.clocks().wallClock(), timing),
                eligibility,
                new Registrar(identity, timing, ticker, stores, backend.database(), directory, environment.random()),
                sessions.map(it -> it.delayingReleases(executor)).orElse(executor),
                List.copyOf(listeners),
                List.copyOf(tasks));
        return new ElectionComponents(
                driver,
                currentRole,
                stores,
                subscription,
                notifier,
                new LeadershipStateReader(
                        identity,
                        timing,
                        ticker,
                        currentRole,
                        calls,
                        eligibility,
                        health,
                        diagnosis,
                        consent,
                        new StateObserver()),
                handover,
                handoverWindow,
                poller,
                operators,
                programFailover,
                watchDuty,
                new TermConfirmation(ticker, stores, inbox),
                directory,
                sessions,
                splitBrains);
    }

    /** The parts of an assembled election that its owner drives or exposes. */
    public record ElectionComponents(
            ElectionDriver driver,
            CurrentRole currentRole,
            ElectionStores stores,
            NotificationSubscription subscription,
            LeadershipNotifier notifier,
            LeadershipStateReader state,
            Handover handover,
            HandoverWindow handoverWindow,
            GroupPoller poller,
            CommandHandler operators,
            ProgramFailover programFailover,
            WatchDuty watchDuty,
            TermConfirmation confirmation,
            RuntimeDirectory directory,
            Optional<Sessions> sessions,
            SplitBrainLog splitBrains) {}
}
