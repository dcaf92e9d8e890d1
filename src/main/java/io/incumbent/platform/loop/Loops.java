package io.incumbent.platform.loop;

import io.incumbent.platform.logging.Log;
import io.incumbent.platform.logging.LogMessage;
import io.incumbent.platform.loop.Loop.Work;
import io.incumbent.platform.time.Backoff;
import io.incumbent.platform.time.Ticker;
import io.micrometer.core.instrument.MeterRegistry;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Consumer;
import java.util.logging.LogManager;

/** Creates and monitors all long-lived loops in this process. */
@Singleton
public class Loops {

    /** How long a loop may be overdue before it counts as stuck. This allows for a paused or CPU-starved process. */
    static final Duration OVERDUE_TOLERANCE = Duration.ofSeconds(30);

    /** The exit code for an internal error, from {@code sysexits.h}. */
    private static final int EX_SOFTWARE = 70;

    private static final Backoff DEFAULT_BACKOFF = new Backoff(
            Duration.ofMillis(20),
            Duration.ofSeconds(2),
            () -> ThreadLocalRandom.current().nextLong());

    private final Ticker ticker;
    private final MeterRegistry meters;
    private final Backoff backoff;
    private final Consumer<String> exitProcess;
    private final List<Loop> loops = new CopyOnWriteArrayList<>();

    @Inject
    public Loops(Ticker ticker, MeterRegistry meters) {
        this(ticker, meters, DEFAULT_BACKOFF, Loops::halt);
    }

    /**
     * @param backoff the delay after a failed iteration
     * @param exitProcess terminates the process with the given reason
     */
    Loops(Ticker ticker, MeterRegistry meters, Backoff backoff, Consumer<String> exitProcess) {
        this.ticker = ticker;
        this.meters = meters;
        this.backoff = backoff;
        this.exitProcess = exitProcess;
    }

    /**
     * Logs the reason and exits immediately with code 70, without releasing leadership. A graceful shutdown may depend
     * on the loop that has failed.
     */
    public static void halt(String reason) {
        try {
            Log.of(Loops.class).fatal(LogMessage.of("exiting because " + reason).with("status", EX_SOFTWARE));
            for (var handler : LogManager.getLogManager().getLogger("").getHandlers()) {
                handler.flush();
            }
        } finally {
            Runtime.getRuntime().halt(EX_SOFTWARE);
        }
    }

    /** @param name identifies the loop in logs, metrics and the liveness response. It need not be unique. */
    public Loop create(String name, Work work) {
        var failures = meters.counter("incumbent.loop.failures", "loop", name);
        var loop = new Loop(name, work, ticker, failures, backoff, exitProcess);
        loops.add(loop);
        return loop;
    }

    /** Returns the names of the loops whose next iteration is overdue. */
    public List<String> stuckLoops() {
        return loops.stream()
                .filter(loop -> loop.isOverdue(OVERDUE_TOLERANCE))
                .map(Loop::name)
                .distinct()
                .toList();
    }

    /** Returns false if a loop that performs no I/O is stuck. Any other loop may just be waiting for a store. */
    public boolean isAlive() {
        return loops.stream().noneMatch(loop -> loop.work() == Work.NO_IO && loop.isOverdue(OVERDUE_TOLERANCE));
    }
}
