package io.incumbent.proxy;

import io.incumbent.election.Leadership;
import io.incumbent.platform.config.InstanceIdentity;
import io.incumbent.platform.logging.Causes;
import io.incumbent.platform.logging.Log;
import io.incumbent.platform.logging.LogMessage;
import io.incumbent.platform.logging.RateLimitedLog;
import io.incumbent.platform.network.ServerAddress;
import io.incumbent.platform.time.Deadline;
import java.io.IOException;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.jboss.logging.Logger.Level;

/**
 * Determines where requests can be sent right now. The route to another instance is only a hint, because that instance
 * checks its own term. The last known route therefore stays in use while PostgreSQL is down.
 */
final class Routes {

    private static final Duration MIN_LOOKUP_INTERVAL = Duration.ofMillis(200);

    record Registration(long term, Route.Remote route) {}

    interface Directory {
        /**
         * Returns the leader's registration, or empty if there is no leader or it has no proxy. This method blocks.
         *
         * @param mayRepeat whether further calls are likely soon, so that the database connection should stay open
         */
        Optional<Registration> findLeader(boolean mayRepeat) throws SQLException, IOException;
    }

    private final Leadership leadership;
    private final InstanceIdentity identity;
    private final ProxyTarget target;
    private final ServerAddress targetAddress;
    private final Directory directory;
    private final RateLimitedLog log = new RateLimitedLog(Log.of(ProxyService.class), System::nanoTime);

    private volatile boolean paused;
    private boolean lookingUp;
    private Optional<Registration> registration = Optional.empty();
    private Deadline nextLookup = new Deadline(System.nanoTime());

    // The latest term that the election or a lookup has reported, and its leader.
    private long latestTerm;
    private String latestLeader = "";

    /** The value of {@link #latestTerm} when the most recent lookup began. */
    private long termAtLookup;

    Routes(
            Leadership leadership,
            InstanceIdentity identity,
            ProxyTarget target,
            ServerAddress targetAddress,
            Directory directory) {
        this.leadership = leadership;
        this.identity = identity;
        this.target = target;
        this.targetAddress = targetAddress;
        this.directory = directory;
    }

    /** Returns the route for a new request, or empty while requests have to wait. */
    Optional<Route> current() {
        var term = leadership.term();
        if (term.isPresent()) {
            return !paused && target.acceptsRequests(term.get())
                    ? Optional.of(new Route.Local(targetAddress, term.get(), identity.instance()))
                    : Optional.empty();
        }
        if (registration.isEmpty()) {
            return Optional.empty();
        }
        var remote = registration.get().route();
        return isOver(remote) || remote.instance().equals(identity.instance()) ? Optional.empty() : Optional.of(remote);
    }

    /** Returns whether requests currently go to this instance's application. */
    boolean isLocal() {
        return current().orElse(null) instanceof Route.Local;
    }

    boolean isLeader() {
        return leadership.term().isPresent();
    }

    /** Returns whether the route is outdated: its local term is no longer valid, or another leader has been seen. */
    boolean isOver(Route route) {
        return switch (route) {
            case Route.Local local -> !leadership.isLeaderFor(local.term());
            case Route.Remote remote -> !remote.instance().equals(latestLeader);
        };
    }

    /** Returns false if the route leads to this instance's application and the application is stopping or stopped. */
    boolean isServing(Route route) {
        return !(route instanceof Route.Local local) || (!isOver(route) && target.acceptsRequests(local.term()));
    }

    /** Holds back or admits new requests to this instance's application. Any thread may call this. */
    void setPaused(boolean paused) {
        this.paused = paused;
    }

    boolean isPaused() {
        return paused;
    }

    /** Looks up a new leader right away, so that its address is known if PostgreSQL goes down later. */
    void followElection(Executor loop) {
        leadership.state().leader().ifPresent(leader -> observe(leader.term().number(), leader.instance()));
        if (termAtLookup < latestTerm) {
            lookUp(/* mayRepeat= */ false, loop);
        }
    }

    /** Looks up the leader because requests are waiting. */
    void refresh(Executor loop) {
        lookUp(/* mayRepeat= */ true, loop);
    }

    private void observe(long term, String instance) {
        if (term > latestTerm) {
            latestTerm = term;
            latestLeader = instance;
        }
    }

    private void lookUp(boolean mayRepeat, Executor loop) {
        long now = System.nanoTime();
        if (lookingUp || !nextLookup.hasPassed(now) || isLeader()) {
            return;
        }
        lookingUp = true;
        termAtLookup = latestTerm;
        nextLookup = Deadline.after(MIN_LOOKUP_INTERVAL, now);
        var lookup = new CompletableFuture<Optional<Registration>>();
        var _ = lookup.whenCompleteAsync(
                (found, error) -> {
                    lookingUp = false;
                    if (error == null) {
                        onFound(found);
                    } else {
                        var message = LogMessage.of("cannot look up the address of the leader's proxy");
                        log.log(Level.WARN, "lookup", message.with("error", Causes.message(error)), null);
                    }
                },
                loop);
        Thread.ofVirtual().name("proxy-lookup").start(() -> {
            try {
                lookup.complete(directory.findLeader(mayRepeat));
            } catch (SQLException | IOException | RuntimeException e) {
                lookup.completeExceptionally(e);
            }
        });
    }

    private void onFound(Optional<Registration> found) {
        registration = found;
        if (found.isEmpty()) {
            return;
        }
        if (termAtLookup == latestTerm) {
            // No new term was seen during the lookup, so its result is current. A database restore may have lowered the
            // term, and observe() would ignore a lower one, so forget the latest term first.
            latestTerm = 0;
        }
        observe(found.get().term(), found.get().route().instance());
    }
}
