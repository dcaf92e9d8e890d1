package io.incumbent.client;

import java.lang.System.Logger.Level;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;

/** The counters and one-time warnings of a method name. Overloads, and beans of the same class, share them. */
final class MethodStatistics {

    enum Outcome {
        RUN,
        SKIPPED_INACTIVE,
        SKIPPED_OVERLAP
    }

    private final String name;
    private final Map<Outcome, AtomicLong> counts = new ConcurrentHashMap<>();
    private final AtomicBoolean wasSlow = new AtomicBoolean();

    MethodStatistics(String name) {
        this.name = name;
    }

    String name() {
        return name;
    }

    /** Counts a call. After the first skip of each kind, skips are logged only at the DEBUG level. */
    void add(Outcome outcome) {
        boolean first = counter(outcome).incrementAndGet() == 1;
        switch (outcome) {
            case RUN -> {}
            case SKIPPED_INACTIVE ->
                Log.log(first ? Level.INFO : Level.DEBUG, "Skipped " + name + ", because this process is not active");
            case SKIPPED_OVERLAP ->
                Log.log(
                        first ? Level.WARNING : Level.DEBUG,
                        "Skipped " + name + ", because it is already running. If its calls may overlap, set"
                                + " concurrent = true.");
        }
    }

    long count(Outcome outcome) {
        return counter(outcome).get();
    }

    boolean isFirstSlowRun() {
        return !wasSlow.getAndSet(true);
    }

    private AtomicLong counter(Outcome outcome) {
        return counts.computeIfAbsent(outcome, key -> new AtomicLong());
    }
}
