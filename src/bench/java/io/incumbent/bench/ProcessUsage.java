package io.incumbent.bench;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/** Measures the average memory of some processes on Linux, and their CPU usage since this object was created. */
final class ProcessUsage {

    private final String name;
    private final List<ProcessHandle> processes;
    private final long startNanos = System.nanoTime();
    private final long initialCpuNanos;

    ProcessUsage(String name, List<ProcessHandle> processes) {
        this.name = name;
        this.processes = processes;
        this.initialCpuNanos = cpuNanos();
    }

    String name() {
        return name;
    }

    /** RSS counts shared pages in full, PSS divides them among the processes, and private memory excludes them. */
    String describe() throws IOException {
        double cpuPercent = 100.0 * (cpuNanos() - initialCpuNanos) / (System.nanoTime() - startNanos);
        return "average of %d: RSS %.1f MB, PSS %.1f MB, private %.1f MB, %.2f%% of one core"
                .formatted(
                        processes.size(),
                        averageMegabytes("Rss:"),
                        averageMegabytes("Pss:"),
                        averageMegabytes("Private_Clean:") + averageMegabytes("Private_Dirty:"),
                        cpuPercent / processes.size());
    }

    private double averageMegabytes(String field) throws IOException {
        double total = 0;
        for (var process : processes) {
            total += megabytes(process, field);
        }
        return total / processes.size();
    }

    /** Reads a field of {@code /proc/PID/smaps_rollup}, such as {@code Pss:}. */
    static double megabytes(ProcessHandle process, String field) throws IOException {
        return Files.readAllLines(Path.of("/proc/" + process.pid() + "/smaps_rollup")).stream()
                .filter(line -> line.startsWith(field))
                .mapToDouble(line -> Long.parseLong(line.replaceAll("[^0-9]", "")) / 1024.0)
                .sum();
    }

    private long cpuNanos() {
        return processes.stream()
                .mapToLong(process ->
                        process.info().totalCpuDuration().orElse(Duration.ZERO).toNanos())
                .sum();
    }
}
