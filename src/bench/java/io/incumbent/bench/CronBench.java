package io.incumbent.bench;

import io.incumbent.process.InstanceCluster;
import io.incumbent.schedule.Scheduler;
import io.incumbent.stores.PostgresServer;
import io.incumbent.stores.ProcessGroup;
import io.incumbent.stores.RedisServer;
import java.io.IOException;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Measures how soon {@code incumbent cron}, Debian's cron and supercronic start jobs that are due together, and what
 * those jobs cost in memory and connections. Only Incumbent records its runs, in a durable PostgreSQL server. A round
 * takes a minute, in which each contender is due once.
 */
public final class CronBench {

    private static final int ROUNDS = Integer.getInteger("rounds", 3);

    /** Incumbent starts its supervisors ahead of time, and gets all of that time in the first round too. */
    private static final Duration PREPARATION_TIME = Scheduler.LEAD_TIME.plusSeconds(1);

    private CronBench() {}

    public static void main(String[] arguments) throws Exception {
        var contenders = Stream.of(CronContender.values())
                .filter(CronContender::isAvailable)
                .toList();
        System.out.printf(
                "%s; %d CPUs, %s%nTime in ms until the last job has started, and total PSS in MB%n",
                InstanceCluster.PROGRAM.getFileName(),
                Runtime.getRuntime().availableProcessors(),
                LocalDate.now(ZoneOffset.UTC));
        System.out.printf(
                "%5s %-14s %6s %9s %9s %9s %14s %9s %14s %9s  %s%n",
                "jobs",
                "",
                "rounds",
                "median",
                "min",
                "max",
                "of supercronic",
                "PSS idle",
                "PSS before run",
                "processes",
                "connections");
        try (var postgres = PostgresServer.startDurable();
                var redis = RedisServer.start()) {
            measure(postgres, redis, contenders, 1, ROUNDS);
            if (InstanceCluster.ON_JVM) {
                System.out.println("Skipping 200 and 1,000 jobs, because each run would start a JVM. Set BINARY.");
                return;
            }
            measure(postgres, redis, contenders, 200, ROUNDS);
            var withoutCron =
                    contenders.stream().filter(it -> it != CronContender.CRON).toList();
            measure(postgres, redis, withoutCron, 1000, Math.ceilDiv(ROUNDS, 3));
        }
    }

    private static void measure(
            PostgresServer postgres, RedisServer redis, List<CronContender> contenders, int jobs, int rounds)
            throws IOException, SQLException, InterruptedException {
        // Each measurement has its own group, so that it does not wait for the lease of the previous one.
        var settings = InstanceCluster.withOverrides(
                InstanceCluster.storeEnvironment(postgres, InstanceCluster.migratedDatabase(postgres), redis),
                Map.of("INCUMBENT_ELECTION_GROUP", "cron-" + jobs));
        try (var processes = ProcessGroup.named("incumbent-bench").open()) {
            var trials = new ArrayList<CronTrial>();
            for (var contender : contenders) {
                trials.add(new CronTrial(contender, jobs, processes, settings));
            }
            var ready = Instant.now().plus(PREPARATION_TIME);
            var inOrder = trials.stream()
                    .sorted(Comparator.comparing(trial -> trial.contender.dueAfter(ready)))
                    .toList();
            try (var counts = new ConnectionCounts(postgres.url())) {
                for (int round = 0; round < rounds; round++) {
                    for (var trial : inOrder) {
                        trial.measureRound(trial.contender.dueAfter(ready).plus(Duration.ofMinutes(round)));
                    }
                }
                var connections = counts.next();
                var baseline = trials.stream()
                        .filter(trial -> trial.contender == CronContender.SUPERCRONIC)
                        .findFirst();
                trials.forEach(trial -> print(jobs, trial, baseline, connections));
            }
        }
    }

    private static void print(
            int jobs, CronTrial trial, Optional<CronTrial> baseline, ConnectionCounts.Summary connections) {
        System.out.printf(
                "%5d %-14s %6d %9.1f %9.1f %9.1f %14s %9.1f %14.1f %9d  %s%n",
                jobs,
                trial.contender.label,
                trial.delays().size(),
                trial.medianDelay(),
                trial.delays().getFirst(),
                trial.delays().getLast(),
                baseline.map(it -> "%.2fx".formatted(trial.medianDelay() / it.medianDelay()))
                        .orElse("-"),
                trial.afterRuns().megabytes(),
                trial.beforeRuns().megabytes(),
                trial.beforeRuns().processes(),
                trial.contender == CronContender.INCUMBENT ? connections : "-");
    }
}
