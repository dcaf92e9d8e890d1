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

    /** Counts a call. The first skip of each kind is logged at the INFO level, and later ones at DEBUG. */
    void add(Outcome outcome) {
        var level = counter(outcome).incrementAndGet() == 1 ? Level.INFO : Level.DEBUG;
        switch (outcome) {
            case RUN -> {}
            case SKIPPED_INACTIVE -> Log.log(level, "Skipped " + name + ", because this process is not active");
            case SKIPPED_OVERLAP -> Log.log(level, "Skipped " + name + ", because it is already running");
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
