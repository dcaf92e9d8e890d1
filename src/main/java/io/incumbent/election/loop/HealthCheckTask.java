package io.incumbent.election.loop;

import io.incumbent.election.WorkState;
import io.incumbent.election.eligibility.ApplicationHealth;
import io.incumbent.election.protocol.Event;
import io.incumbent.election.protocol.Role;
import io.incumbent.election.work.WorkMachine;
import io.incumbent.election.work.WorkTracker;
import io.incumbent.platform.time.Deadline;
import io.incumbent.platform.time.Ticker;
import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.apache.commons.lang3.compare.ComparableUtils;

/** Starts the health checks, one at a time. The <em>spacing</em> is the time between the starts of two checks. */
public final class HealthCheckTask implements PeriodicTask {

    /** Requests wait while a program starts, so its checks begin at this spacing, which grows with its age. */
    private static final Duration MIN_START_SPACING = Duration.ofMillis(50);

    private static final Duration MAX_START_SPACING = Duration.ofSeconds(1);

    /** Checks take CPU time from a starting program, so the spacing is this many times the last check's duration. */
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
        this.lastStart = ticker.nanos() - normalSpacing(work.current()).toNanos();
    }

    @Override
    public Deadline dueAt() {
        var current = work.current();
        if (inProgress || !current.acceptsCheck(current.run().number())) {
            // The end of the check, or the start of the program, wakes the election loop.
            return Deadline.after(Deadline.MAX_DELAY, ticker.nanos());
        }
        return Deadline.after(ComparableUtils.max(normalSpacing(current), minSpacing(current)), lastStart);
    }

    /**
     * Returns the spacing that keeps slow checks from running back to back. It is the larger of two values: the last
     * check's duration plus an equally long pause, and that duration times {@link #SPACING_FACTOR}. The pause and the
     * product are each capped at the check interval.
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

    /** Returns the configured check interval, or a tenth of the program's age while the program is starting. */
    private static Duration normalSpacing(WorkMachine current) {
        var run = current.run();
        boolean starting = current.checksProgram() && run.state() == WorkState.STARTING;
        // Once the program has passed a check, failures count toward the threshold and must be a full interval apart.
        boolean countsFailures = !run.awaitsCheck() && current.failedChecks() > 0;
        if (!starting || countsFailures) {
            return current.health().orElseThrow().interval();
        }
        long tenthOfAge = run.age().toMillis() / 10;
        return Duration.ofMillis(Math.clamp(tenthOfAge, MIN_START_SPACING.toMillis(), MAX_START_SPACING.toMillis()));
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
