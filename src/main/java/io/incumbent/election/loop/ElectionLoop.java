package io.incumbent.election.loop;

import io.incumbent.election.protocol.Event;
import io.incumbent.platform.config.InstanceIdentity;
import io.incumbent.platform.loop.Loop;
import io.incumbent.platform.loop.Loop.Work;
import io.incumbent.platform.loop.Loops;
import io.incumbent.platform.time.Ticker;
import java.time.Duration;

/**
 * The dedicated thread that owns this instance's role and drives lease renewal. Each iteration waits for an event or a
 * deadline and passes it to {@link ElectionDriver}. The loop performs no I/O and never waits for more than a second, so
 * a longer gap between iterations means that it is stuck.
 *
 * <p>This is deliberately not a {@code @Scheduled} method:
 *
 * <ul>
 *   <li>The timing is not a fixed interval. The protocol computes each deadline from the last response, and a release
 *       notification must wake the loop immediately.
 *   <li>Deadlines are measured on a monotonic clock that, on Linux, keeps counting while the machine is suspended.
 *   <li>A renewal must not wait behind other work in a shared thread pool.
 *   <li>Timers, store responses and shutdown requests are handled by one thread, so they cannot race.
 *   <li>The simulation runs the same protocol code in virtual time.
 * </ul>
 */
public final class ElectionLoop {

    private final ElectionDriver driver;
    private final Inbox inbox;
    private final Ticker ticker;
    private final Loop loop;
    private final String group;
    private volatile long lastIterationAt;
    private volatile boolean closed;

    public ElectionLoop(ElectionDriver driver, InstanceIdentity identity, Ticker ticker, Inbox inbox, Loops loops) {
        this.driver = driver;
        this.inbox = inbox;
        this.ticker = ticker;
        this.loop = loops.create("election", Work.NO_IO);
        this.lastIterationAt = ticker.nanos();
        this.group = identity.group();
    }

    public void start() {
        Thread.ofPlatform().name("election-" + group).daemon().start(this::run);
    }

    /** Stops the thread without releasing the lease or the term. Send {@link Event.StopRequested} first. */
    public void close() {
        closed = true;
        inbox.accept(new Event.Tick());
    }

    public Duration sinceLastIteration() {
        return Duration.ofNanos(ticker.nanos() - lastIterationAt);
    }

    private void run() {
        loop.run(() -> !closed, () -> {
            driver.handle(nextEvent(ticker.nanos()));
            // Update the timestamp last, so that a loop in which every iteration fails is reported as stuck.
            lastIterationAt = ticker.nanos();
        });
    }

    private Event nextEvent(long now) throws InterruptedException {
        if (driver.isTickDue(now)) {
            return new Event.Tick();
        }
        // A system suspend can prolong this wait by up to a second after the machine resumes. This is safe because
        // every leadership check reads the ticker, which includes the time spent suspended.
        return inbox.next(driver.maxWait(now));
    }
}
