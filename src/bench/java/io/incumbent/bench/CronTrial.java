package io.incumbent.bench;

import io.incumbent.schedule.Scheduler;
import io.incumbent.stores.LogTail;
import io.incumbent.stores.ProcessGroup;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** One running contender of {@link CronBench}, whose jobs are all due together and append the time to one file. */
final class CronTrial {

    private static final Duration MEMORY_LEAD_TIME = Duration.ofSeconds(3);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(500);
    private static final Duration TIMEOUT = Duration.ofSeconds(55);

    /** The total PSS of a scheduler and its descendants. */
    record Memory(double megabytes, int processes) {}

    final CronContender contender;
    private final int jobs;
    private final Path timestamps;
    private final Path log;
    private final ProcessHandle process;
    private final List<Double> delays = new ArrayList<>();
    private Memory beforeRuns = new Memory(0, 0);
    private Memory afterRuns = new Memory(0, 0);

    CronTrial(CronContender contender, int jobs, ProcessGroup processes, Map<String, String> settings)
            throws IOException {
        this.contender = contender;
        this.jobs = jobs;
        this.timestamps = Files.createFile(processes.directory().resolve(contender.name() + ".times"));
        this.log = processes.directory().resolve(contender.name() + ".log");
        // Either cron or the shell removes the backslashes.
        long pid = contender.start(processes, jobs, "date +\\%s\\%N >>'" + timestamps + "'", log, settings);
        this.process = ProcessHandle.of(pid).orElseThrow(() -> failure("has exited"));
    }

    /** Waits until all runs of the given scheduled time have started and ended. */
    void measureRound(Instant due) throws IOException, InterruptedException {
        if (Instant.now().isAfter(due.minus(Scheduler.LEAD_TIME))) {
            System.out.println("The previous contender was so slow that it may have delayed " + contender.label + ".");
        }
        Thread.sleep(Duration.between(Instant.now(), due.minus(MEMORY_LEAD_TIME)));
        beforeRuns = memory();
        Thread.sleep(Duration.between(Instant.now(), due));
        var starts = List.<Instant>of();
        while (starts.size() < jobs || process.children().findAny().isPresent()) {
            if (!process.isAlive() || Instant.now().isAfter(due.plus(TIMEOUT))) {
                throw failure("has started %d of %d jobs, and has exited or timed out".formatted(starts.size(), jobs));
            }
            Thread.sleep(POLL_INTERVAL);
            starts = readStarts(due);
        }
        if (starts.size() > jobs) {
            throw failure("has started %d jobs instead of %d".formatted(starts.size(), jobs));
        }
        delays.add(Duration.between(due, starts.getLast()).toNanos() / 1e6);
        afterRuns = memory();
    }

    private List<Instant> readStarts(Instant due) throws IOException {
        return Files.readAllLines(timestamps).stream()
                .map(line -> Instant.EPOCH.plusNanos(Long.parseLong(line)))
                .filter(time -> !time.isBefore(due))
                .sorted()
                .toList();
    }

    private Memory memory() {
        var all = Stream.concat(Stream.of(process), process.descendants()).toList();
        return new Memory(all.stream().mapToDouble(CronTrial::megabytes).sum(), all.size());
    }

    private static double megabytes(ProcessHandle process) {
        try {
            return ProcessUsage.megabytes(process, "Pss:");
        } catch (IOException _) {
            return 0; // The process has exited.
        }
    }

    private IllegalStateException failure(String problem) {
        return new IllegalStateException(contender.label + " " + problem + ":\n" + LogTail.of(log, 20));
    }

    /** Returns the milliseconds from the scheduled time to the last job's timestamp in each round, in sorted order. */
    List<Double> delays() {
        return delays.stream().sorted().toList();
    }

    double medianDelay() {
        var sorted = delays();
        return (sorted.get((sorted.size() - 1) / 2) + sorted.get(sorted.size() / 2)) / 2;
    }

    Memory beforeRuns() {
        return beforeRuns;
    }

    Memory afterRuns() {
        return afterRuns;
    }
}
