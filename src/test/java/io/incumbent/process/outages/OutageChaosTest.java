package io.incumbent.process.outages;

import static io.incumbent.process.OutageSettings.RECOMMENDED;
import static io.incumbent.process.OutageSettings.RIDE_THROUGH;
import static org.assertj.core.api.Assertions.assertThat;

import io.incumbent.Extended;
import io.incumbent.Slice;
import io.incumbent.platform.config.TestConfig;
import io.incumbent.platform.time.Deadline;
import io.incumbent.process.Faults;
import io.incumbent.process.OutageSettings;
import io.incumbent.process.outages.OutageDatabase.Outage;
import io.incumbent.process.outages.WorkHost.Work;
import io.incumbent.stores.NeedsProcesses;
import io.incumbent.stores.RedisServer;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/**
 * Verifies that a program, a session and a job ride through PostgreSQL outages with a replicated Redis. By default,
 * there is one short outage. {@code make chaos-run MODE=outages} injects many, and finally partitions only the leaders
 * from PostgreSQL.
 */
@Timeout(value = 5, unit = TimeUnit.HOURS)
@NeedsProcesses
@EnabledOnOs(OS.LINUX)
@Extended
class OutageChaosTest {

    private static final int ROUNDS = Integer.getInteger("incumbent.chaos.outages", 0);
    private static final boolean SHORT_RUN = ROUNDS == 0;
    private static final Duration TTL = Duration.parse(TestConfig.DEFAULT.get("incumbent.election.ttl"));
    private static final int EXIT_SKIPPED = 75;

    /** This test always rides through PostgreSQL outages, so the selection affects only the setting for Redis. */
    private static final OutageSettings SETTINGS =
            OutageSettings.selectedOr(RECOMMENDED) == RIDE_THROUGH ? RIDE_THROUGH : RECOMMENDED;

    private final SplittableRandom random = new SplittableRandom(Long.getLong("incumbent.chaos.seed", 1));
    private final List<OutageGroup> groups = new ArrayList<>();

    @Test
    void workOutlivesPostgresOutages() throws Exception {
        try (var database = new OutageDatabase();
                var redis = RedisServer.start();
                var _ = redis.startReplica();
                var program = new OutageGroup(Work.PROGRAM, SETTINGS, database, redis);
                var session = new OutageGroup(Work.SESSION, SETTINGS, database, redis);
                var job = new OutageGroup(Work.JOB, SETTINGS, database, redis)) {
            program.start(2);
            session.start(1);
            job.start(0);
            groups.addAll(List.of(program, session, job));
            groups.forEach(OutageGroup::awaitBaseline);

            Faults.injectAll("outage", outages(), (_, outage) -> rideThrough(database, outage, job));

            assertThat(job.finishJob()).as(job::describe).isZero();
            assertThat(job.select("run_outcome", "leadership_history")).containsExactly("exited");
            if (!SHORT_RUN) {
                groups.remove(job);
                partitionLeaders(database);
            }
        }
    }

    /** The kinds take turns, and the last outage is the promotion. */
    private static List<Outage> outages() {
        if (SHORT_RUN) {
            return Slice.of(List.of(Outage.values()), Outage.values().length);
        }
        var repeatable = List.copyOf(EnumSet.complementOf(EnumSet.of(Outage.PROMOTION)));
        return IntStream.range(0, ROUNDS)
                .mapToObj(round -> round == ROUNDS - 1 ? Outage.PROMOTION : repeatable.get(round % repeatable.size()))
                .toList();
    }

    /** Injects one outage, and returns its measurements. */
    private String rideThrough(OutageDatabase database, Outage outage, OutageGroup job) throws Exception {
        if (!SHORT_RUN) {
            assertLeadingFor(Duration.ofMillis(random.nextLong(TTL.toMillis())));
        }
        var duration = Duration.ofMillis(SHORT_RUN ? 10_000 : random.nextLong(10_000, 60_000));
        var endOutage = database.begin(outage);
        var began = Instant.now();
        assertLeadingFor(duration.minusSeconds(1));
        // The next invocation is waiting when PostgreSQL returns, and may find the running job's term expired.
        try (var nextInvocation = job.launch(job.leaderEndpoint())) {
            assertLeadingFor(Duration.ofSeconds(1));
            assertAllReportRidingThrough();
            endOutage.run();
            var ended = Instant.now();

            groups.forEach(OutageGroup::awaitHealthy);
            var recovery = Duration.between(ended, Instant.now());
            assertThat(nextInvocation.instance().awaitExit())
                    .as(() -> nextInvocation.describe() + "\n" + job.describe())
                    .isEqualTo(EXIT_SKIPPED);
            assertThat(nextInvocation.events()).as("events of a second job").isEmpty();
            groups.forEach(OutageGroup::assertUninterrupted);
            return "lastedMs=" + Duration.between(began, ended).toMillis() + " healthyAfterMs=" + recovery.toMillis();
        }
    }

    private void assertLeadingFor(Duration duration) throws InterruptedException {
        var end = Deadline.after(duration, System.nanoTime());
        while (!end.hasPassed(System.nanoTime())) {
            groups.forEach(OutageGroup::assertLeading);
            Thread.sleep(200);
        }
    }

    /** The requests are concurrent, because each one may wait for a query to time out, which prolongs the outage. */
    private void assertAllReportRidingThrough() {
        CompletableFuture.allOf(groups.stream()
                        .flatMap(group -> group.members().stream()
                                .map(member -> CompletableFuture.runAsync(
                                        () -> group.assertRidingThrough(member), Thread::startVirtualThread)))
                        .toArray(CompletableFuture[]::new))
                .join();
    }

    private void partitionLeaders(OutageDatabase database) {
        var began = Instant.now();
        groups.forEach(group -> database.partition(group.leaderEndpoint()));
        for (var group : groups) {
            var takeover = Duration.between(began, group.awaitTakeover());
            System.out.println("chaos partition=leader work=" + group + " takeoverMs=" + takeover.toMillis());
            assertThat(takeover).as(group::describe).isLessThan(TTL.multipliedBy(3));
        }
    }
}
