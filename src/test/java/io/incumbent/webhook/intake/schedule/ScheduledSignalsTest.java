package io.incumbent.webhook.intake.schedule;

import static org.assertj.core.api.Assertions.as;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.InstanceOfAssertFactories.STRING;
import static org.awaitility.Awaitility.await;

import io.incumbent.election.FencedTestLeadership;
import io.incumbent.election.postgres.LeadershipStoreFixture;
import io.incumbent.platform.config.TestConfig;
import io.incumbent.platform.logging.Log;
import io.incumbent.platform.logging.LogCapture;
import io.incumbent.schedule.Scheduler;
import io.incumbent.stores.NeedsServers;
import io.incumbent.webhook.intake.IntakeMeters;
import io.incumbent.webhook.intake.parse.SignalRequests;
import io.incumbent.webhook.intake.pipeline.IntakeFixture;
import io.incumbent.webhook.intake.write.TestWriters;
import io.incumbent.webhook.signal.LocalWakeup;
import io.incumbent.webhook.signal.SignalIds;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.quarkus.runtime.configuration.ConfigurationException;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Timeout(120)
@NeedsServers
class ScheduledSignalsTest {

    private static final Map<String, String> EVERY_MINUTE = Map.of("cron", "* * * * *", "missed", "all");

    /** Fires only on leap days, so that no occurrence becomes due while a test runs. */
    private static final Map<String, String> ALLOW =
            Map.of("cron", "0 0 29 2 *", "missed", "all", "concurrency", "allow");

    private static final Map<String, String> FORBID =
            Map.of("cron", "0 0 29 2 *", "missed", "all", "concurrency", "forbid");

    private final SimpleMeterRegistry registry = new SimpleMeterRegistry();
    private String url = "";
    private FencedTestLeadership leader;

    @BeforeEach
    void setUp() {
        url = LeadershipStoreFixture.create().url;
        leader = FencedTestLeadership.at(url, "a");
        leader.acquireLeadership();
    }

    @AfterEach
    void close() {
        leader.close();
    }

    @Test
    void changedScheduleSkipsEarlierOccurrences() {
        newScheduler(leader, Map.of("cron", "* * * * *", "body", "{\"kind\": \"daily\"}", "source", "clock"))
                .step();
        assertThat(signalKeys()).isEmpty();
        simulateMissedMinutes(3);

        try (var log = new LogCapture(ScheduledSignals.class)) {
            var changed = newScheduler(leader, Map.of("cron", "*/1 * * * *", "source", "clock"));
            changed.step();
            changed.step();
            assertThat(log.lines())
                    .hasSize(2)
                    .anyMatch(line -> line.startsWith("WARN scheduled run missed key=report@"))
                    .first(as(STRING))
                    .startsWith(
                            "WARN schedule changed name=report old=\"* * * * * UTC\" new=\"*/1 * * * * UTC\" from=20");
        }
        assertThat(signalKeys()).isEmpty();
        simulateMissedMinutes(3);

        newScheduler(leader, Map.of("cron", "*/1 * * * *", "body", "{\"kind\": \"daily\"}", "source", "clock"))
                .step();
        assertThat(leader.rows("SELECT d.source, key, convert_from(body, 'UTF8'), content_type, received_term, status"
                        + " FROM signals JOIN deliveries d ON signal = id"))
                .containsExactly("clock " + latestKey() + " {\"kind\": \"daily\"} application/json 1 QUEUED");
    }

    /**
     * Leadership alternates between two instances, and each former leader keeps running its scheduler. The test also
     * drops one commit response.
     */
    @Test
    void firesEachOccurrenceOnceAcrossLeaderChanges() throws Exception {
        int minutes = 300;
        newScheduler(leader, EVERY_MINUTE).step();
        simulateMissedMinutes(minutes);
        var first = Instant.parse(leader.rows("SELECT to_char(fired_until AT TIME ZONE 'UTC' + interval '1 minute',"
                        + " 'YYYY-MM-DD\"T\"HH24:MI:SS\"Z\"') FROM schedules")
                .getFirst());
        var stopped = new AtomicBoolean();
        try (var other = FencedTestLeadership.at(url, "b")) {
            var threads = Stream.of(leader, other)
                    .map(instance -> newScheduler(instance, EVERY_MINUTE))
                    .map(scheduler -> Thread.ofVirtual().start(() -> {
                        while (!stopped.get()) {
                            scheduler.step();
                        }
                    }))
                    .toList();
            try {
                leader.loseNextCommitResponse();
                for (int change = 1; change <= 8; change++) {
                    int minSignals = change * 30;
                    await().until(() -> signalKeys().size() >= minSignals);
                    (change % 2 == 0 ? leader : other).acquireLeadership();
                }
                await().until(() -> signalKeys().size() >= minutes);
            } finally {
                stopped.set(true);
                for (var thread : threads) {
                    thread.join();
                }
            }
        }

        var firedKeys = signalKeys();
        assertThat(firedKeys)
                .containsExactlyElementsOf(Stream.iterate(first, time -> time.plus(Duration.ofMinutes(1)))
                        .limit(firedKeys.size())
                        .map(time -> "report@" + time)
                        .toList());
    }

    @Test
    void toleratesClockMovingBackward() {
        newScheduler(leader, EVERY_MINUTE).step();
        simulateMissedMinutes(2);
        newScheduler(leader, EVERY_MINUTE).step();
        var before = signalKeys();

        leader.execute("UPDATE schedules SET fired_until = fired_until + interval '1 year'");
        newScheduler(leader, EVERY_MINUTE).step();
        simulateMissedMinutes(3);
        newScheduler(leader, EVERY_MINUTE).step();

        assertThat(signalKeys())
                .containsAll(before)
                .hasSizeGreaterThan(before.size())
                .doesNotHaveDuplicates();
    }

    /** The earlier run comes from a former leader that did not forbid concurrent runs, such as an earlier release. */
    @ParameterizedTest
    @CsvSource({"QUEUED", "PROCESSING", "FAILED"})
    void forbidSkipsRunsWhileAnEarlierOneIsUnfinished(String status) {
        storeRunOf2016();
        leader.execute("UPDATE deliveries SET status = '" + status + "'");
        var signal = leader.rows("SELECT id FROM signals").getFirst();

        try (var next = FencedTestLeadership.at(url, "b");
                var log = new LogCapture(ScheduledSignals.class)) {
            next.acquireLeadership();
            var scheduler = newScheduler(next, FORBID);
            scheduler.step();
            leader.execute("UPDATE deliveries SET status = 'COMPLETED', finished_at = now()");
            scheduler.step(); // A skipped run is not made up later.

            assertThat(signalKeys()).containsExactly("report@2016-02-29T00:00:00Z");
            assertThat(log.lines())
                    .containsExactly(("WARN scheduled run skipped key=%s runs=%d: an earlier run has not finished"
                                    + " (signal %s is %s)")
                            .formatted(
                                    leapDaysAfter2016().getLast(),
                                    leapDaysAfter2016().size(),
                                    signal,
                                    status));
            assertThat(skippedRuns()).isEqualTo(leapDaysAfter2016().size());
        }
    }

    @ParameterizedTest
    @CsvSource({"COMPLETED", "DEAD"})
    void forbidFiresOnlyTheLatestMissedRunOnceTheEarlierOneHasFinished(String status) {
        storeRunOf2016();
        leader.execute("UPDATE deliveries SET status = '" + status + "', finished_at = now()");

        try (var log = new LogCapture(ScheduledSignals.class)) {
            newScheduler(leader, FORBID).step();

            assertThat(log.lines())
                    .contains("WARN scheduled run skipped key=report@2020-02-29T00:00:00Z"
                            + ": a more recent run is also due");
        }
        assertThat(leader.rows("SELECT key, ordering_key, held::text FROM signals JOIN deliveries ON signal = id"
                        + " WHERE status = 'QUEUED'"))
                .containsExactly(leapDaysAfter2016().getLast() + " schedule:report false");
        assertThat(skippedRuns()).isEqualTo(leapDaysAfter2016().size() - 1);
    }

    @ParameterizedTest
    @CsvSource({
        "key = 'report@2016'",
        "key = 'reports@2016-02-29T00:00:00Z'",
        "source = 'other'",
        "group_name = 'other'"
    })
    void forbidIgnoresOtherSignals(String change) {
        storeRunOf2016();
        leader.execute("UPDATE signals SET " + change);

        newScheduler(leader, FORBID).step();

        assertThat(signalKeys()).contains(leapDaysAfter2016().getLast());
    }

    @Test
    void runWaitsForItsPredecessorByDefault() {
        var schedule = Map.of("cron", "0 0 29 2 *", "missed", "all");
        newScheduler(leader, schedule).step();
        leader.execute("UPDATE schedules SET fired_until = '2016-01-01Z'");

        newScheduler(leader, schedule).step();

        assertThat(leader.rows("SELECT ordering_key, held::text FROM deliveries ORDER BY arrival"))
                .containsExactly("schedule:report false", "schedule:report true", "schedule:report true");
    }

    @Test
    void recordsEveryScheduledTime() {
        var schedule = Map.of("cron", "0 0 29 2 *");
        newScheduler(leader, schedule).step();
        leader.execute("UPDATE schedules SET fired_until = '2016-03-01Z'");

        newScheduler(leader, schedule).step();

        assertThat(leader.rows("SELECT result FROM job_runs WHERE job = 'report' ORDER BY due_at"))
                .hasSameSizeAs(leapDaysAfter2016())
                .startsWith("missed")
                .endsWith("queued");
        assertThat(leader.rows("SELECT kind, names::text FROM schedule_hosts")).containsExactly("signal {report}");
    }

    /** Leaves one queued signal, and all later occurrences as missed. */
    private void storeRunOf2016() {
        newScheduler(leader, ALLOW).step();
        leader.execute("UPDATE schedules SET fired_until = '2016-01-01Z'");
        newScheduler(leader, ALLOW).step();
        assertThat(signalKeys()).hasSize(3);
        leader.execute("DELETE FROM deliveries USING signals WHERE signal = id AND key > 'report@2017'");
        leader.execute("DELETE FROM signals WHERE key > 'report@2017'");
        leader.execute("DELETE FROM job_runs WHERE due_at > '2017-01-01Z'");
        leader.execute("UPDATE schedules SET fired_until = '2016-02-29Z'");
    }

    private List<String> leapDaysAfter2016() {
        return leader.rows("SELECT 'report@' || y || '-02-29T00:00:00Z' FROM generate_series(2020, 2096, 4) y"
                + " WHERE make_timestamptz(y, 2, 29, 0, 0, 0, 'UTC') <= now() ORDER BY y");
    }

    private double skippedRuns() {
        return registry.get("incumbent.schedules.skipped")
                .tag("schedule", "report")
                .counter()
                .count();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "body   | {kind: 1}               | Cannot parse the body at line 1, column 2: invalid JSON",
                "body   | [1,2,3,4,5,6,7,8,9,10]  | the body is 22 bytes,"
                        + " which exceeds incumbent.signals.max-body (20 bytes)",
                "source | a b                     | Invalid source name 'a b'."
                        + " A source name must consist of 1 to 100 letters"
            })
    void rejectsInvalidBodyOrSourceAtStartup(String key, String value, String message) {
        assertThatThrownBy(() -> newScheduler(leader, Map.of("cron", "* * * * *", key, value)))
                .isInstanceOf(ConfigurationException.class)
                .hasMessageStartingWith("incumbent.schedules.report: " + message);
    }

    /** Returns the keys of the stored signals in delivery order. */
    private List<String> signalKeys() {
        return leader.rows("SELECT key FROM signals JOIN deliveries ON signal = id ORDER BY arrival");
    }

    private void simulateMissedMinutes(int minutes) {
        leader.execute("UPDATE schedules SET fired_until = date_trunc('minute', clock_timestamp()) - interval '"
                + minutes + " minutes'");
    }

    private String latestKey() {
        return "report@"
                + leader.rows("SELECT to_char(fired_until AT TIME ZONE 'UTC', 'YYYY-MM-DD\"T\"HH24:MI:SS\"Z\"')"
                                + " FROM schedules")
                        .getFirst();
    }

    /**
     * Creates a scheduler whose clock advances by an hour each time it is read, so that every run checks all schedules.
     */
    private Scheduler newScheduler(FencedTestLeadership instance, Map<String, String> schedule) {
        var settings = new HashMap<String, String>();
        schedule.forEach((key, value) -> settings.put("incumbent.schedules.report." + key, value));
        var intakeSettings = Map.of("batch-size", "3", "max-body", "20");
        var clockNanos = new AtomicLong();
        var signals = new ScheduledSignals(
                TestConfig.of(SchedulesConfig.class, settings),
                IntakeFixture.config(intakeSettings),
                SignalRequests.parser(intakeSettings).parser,
                instance.identity(),
                TestWriters.newInsert(instance, IntakeFixture.config(intakeSettings)),
                new SignalIds(),
                new LocalWakeup(),
                new IntakeMeters(registry));
        return new Scheduler(
                signals,
                instance,
                instance.connections(),
                instance.identity(),
                () -> clockNanos.addAndGet(Duration.ofHours(1).toNanos()),
                Log.of(ScheduledSignals.class));
    }
}
