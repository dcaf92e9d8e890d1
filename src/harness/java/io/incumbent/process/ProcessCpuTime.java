package io.incumbent.process;

import java.time.Duration;
import java.util.Optional;

/** Measures the CPU time that a process has used since this object was created. */
public final class ProcessCpuTime {

    private final ProcessHandle process;
    private final Duration initialCpuTime;
    private final long startedAt = System.nanoTime();

    public ProcessCpuTime(long pid) {
        process = ProcessHandle.of(pid).orElseThrow();
        initialCpuTime = totalCpuTime();
    }

    public Duration elapsed() {
        return Duration.ofNanos(System.nanoTime() - startedAt);
    }

    /** Returns the average CPU usage as a percentage of one core. */
    public double percent() {
        return 100.0
                * totalCpuTime().minus(initialCpuTime).toNanos()
                / elapsed().toNanos();
    }

    private Duration totalCpuTime() {
        Optional<Duration> total = process.info().totalCpuDuration();
        return total.orElseThrow();
    }
}
