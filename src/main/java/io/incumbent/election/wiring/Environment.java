package io.incumbent.election.wiring;

import io.incumbent.election.Term;
import io.incumbent.election.eligibility.Advertisement;
import io.incumbent.election.eligibility.HealthSettings;
import io.incumbent.election.history.LeadershipQueries.Entry;
import io.incumbent.election.loop.CommandExecutor;
import io.incumbent.election.loop.ElectionDriver;
import io.incumbent.election.loop.NotificationDispatcher;
import io.incumbent.election.loop.NotificationSubscription;
import io.incumbent.election.loop.TransitionListener;
import io.incumbent.election.protocol.Event;
import io.incumbent.election.restart.RestartFile;
import io.incumbent.election.store.ConsentStore;
import io.incumbent.election.store.ElectionStores;
import io.incumbent.election.store.LeaseStore;
import io.incumbent.election.store.StoreCalls;
import io.incumbent.election.store.TermStore;
import io.incumbent.election.store.Threads;
import io.incumbent.platform.database.schema.DatabaseReadiness;
import io.incumbent.platform.logging.Diagnosis;
import io.incumbent.platform.time.Ticker;
import io.micrometer.core.instrument.MeterRegistry;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/**
 * The external dependencies of the election. Production, the tests and the simulation differ only in these.
 *
 * @param inbox queues an event for {@link ElectionDriver#handle}
 * @param advertisement is created by the caller, because the term store needs it to write this instance's row
 * @param observer is called after all other listeners, so that a test can wait for a transition
 */
public record Environment(
        Clocks clocks,
        Threads threads,
        RandomGenerator random,
        Consumer<Event> inbox,
        Advertisement advertisement,
        Stores stores,
        Host host,
        MeterRegistry meters,
        TransitionListener observer) {

    public record Clocks(Ticker ticker, InstantSource wallClock) {}

    /**
     * @param consents empty if the lease is in PostgreSQL
     * @param termBefore reads the history entry of the latest term before the given one
     * @param lockBlocker describes a transaction that blocks this instance and cannot be ended
     */
    public record Stores(
            StoreCalls calls,
            LeaseStore lease,
            Optional<ConsentStore> consents,
            TermStore terms,
            BiFunction<ElectionStores, NotificationDispatcher, NotificationSubscription> subscribe,
            DatabaseReadiness database,
            CommandExecutor.Drain fencedWork,
            Function<Term, Optional<Entry>> termBefore,
            Supplier<Optional<Diagnosis>> lockBlocker) {}

    /**
     * What runs next to this instance.
     *
     * @param restartFile opens the file in the runtime directory, or returns empty if no directory is configured
     * @param healthCheck empty if no health check is configured
     * @param sessionStopTimeout how long an attached application may take to stop; empty if sessions are disabled
     */
    public record Host(
            Callable<Optional<RestartFile>> restartFile,
            Optional<HealthSettings> healthCheck,
            Optional<Duration> sessionStopTimeout) {}
}
