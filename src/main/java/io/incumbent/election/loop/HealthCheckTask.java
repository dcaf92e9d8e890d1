package io.incumbent.election.loop;

import io.incumbent.election.WorkState;
import io.incumbent.election.eligibility.ApplicationHealth;
import io.incumbent.election.protocol.Event;
import io.incumbent.election.protocol.Role;
import io.incumbent.election.work.WorkMachine;
import io.incumbent.election.work.WorkTracker;
import io.incumbent.platform.time.Deadline;
import io.incumbent.platform.time.Durations;
import io.incumbent.platform.time.Ticker;
import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/** Starts the health checks, one at a time. The longer a check takes, the longer the pause after it. */
public final class HealthCheckTask implements PeriodicTask {

    /** Requests wait for a starting program, so it is checked this often at first, and less often as time passes. */
    private static final Duration MIN_START_INTERVAL = Duration.ofMillis(50);

    private static final Duration MAX_START_INTERVAL = Duration.ofSeconds(1);

    /** Checks take CPU time from a starting program, so they begin this many durations apart, up to the interval. */
    private static final int SPACING_FACTOR = 5;

    private record LastCheck(long run, Duration duration) {}

    private final ApplicationHealth health;
    private final WorkTracker work;
    private final Ticker ticker;
    private final Executor threads;
    private final Consumer<Event> inbox;

    private volatile boolean inProgress;
    private volatile LastCheck last = new LastCheck(0, Duration.ZERO);
    private long lastStart;

    public HealthCheckTask(
            ApplicationHealth health, WorkTracker work, Ticker ticker, Executor threads, Consumer<Event> inbox) {
        this.health = health;
        this.work = work;
        this.ticker = ticker;
        this.threads = threads;
        this.inbox = inbox;
        this.lastStart = ticker.nanos() - interval(work.current()).toNanos();
    }

    @Override
    public Deadline dueAt() {
        var current = work.current();
        if (inProgress || !current.acceptsCheck(current.run().number())) {
            // The end of the check, or the start of the program, wakes the election loop.
            return Deadline.after(Deadline.MAX_DELAY, ticker.nanos());
        }
        return Deadline.after(Durations.max(interval(current), minSpacing(current)), lastStart);
    }

    /**
     * Returns the least time from the start of the last check to the start of the next one, so that slow checks do not
     * run back to back. The pause after a check is at least as long as the check, up to one interval.
     */
    private Duration minSpacing(WorkMachine current) {
        // Pauses between the few checks that confirm a failure would delay the failover after a hang.
        boolean confirmsFailure = current.failedChecks() > 0 && current.isHealthy();
        boolean restarted =
                current.checksProgram() && last.run() != current.run().number();
        if (confirmsFailure || restarted) {
            return Duration.ZERO;
        }
        long interval = current.health().orElseThrow().interval().toNanos();
        long duration = last.duration().toNanos();
        long withPause = duration + Math.min(duration, interval);
        long cpuSpacing = Math.min(SPACING_FACTOR * duration, interval);
        return Duration.ofNanos(Math.max(withPause, cpuSpacing));
    }

    private static Duration interval(WorkMachine current) {
        // Failures that count toward the threshold must be a full interval apart, even before the program is ready.
        boolean countsFailures = !current.run().awaitsCheck() && current.failedChecks() > 0;
        if (!current.checksProgram() || current.run().state() != WorkState.STARTING || countsFailures) {
            return current.health().orElseThrow().interval();
        }
        long tenthOfAge = current.run().age().toMillis() / 10;
        return Duration.ofMillis(Math.clamp(tenthOfAge, MIN_START_INTERVAL.toMillis(), MAX_START_INTERVAL.toMillis()));
    }

    @Override
    public void run(Role role, long now) {
        long run = work.current().run().number();
        lastStart = now;
        inProgress = true;
        try {
            threads.execute(() -> check(run, now));
        } catch (RuntimeException | Error e) {
            inProgress = false; // No thread could be created.
            throw e;
        }
    }

    private void check(long run, long start) {
        try {
            health.check(run);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        } finally {
            last = new LastCheck(run, Duration.ofNanos(ticker.nanos() - start));
            inProgress = false;
        }
        inbox.accept(new Event.Tick());
    }
}
