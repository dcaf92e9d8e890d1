package io.incumbent.webhook.intake.write;

import static org.assertj.core.api.Assertions.assertThat;

import io.incumbent.election.FencedTestLeadership;
import io.incumbent.election.postgres.LeadershipStoreFixture;
import io.incumbent.stores.NeedsServers;
import io.incumbent.webhook.intake.IntakeResult;
import io.incumbent.webhook.intake.IntakeResult.Accepted;
import io.incumbent.webhook.intake.IntakeResult.Conflict;
import io.incumbent.webhook.intake.IntakeResult.Duplicate;
import io.incumbent.webhook.intake.IntakeResult.MatchedBy;
import io.incumbent.webhook.intake.parse.SignalRequests;
import io.incumbent.webhook.intake.parse.TestParser;
import io.incumbent.webhook.intake.pipeline.IntakeFixture;
import io.incumbent.webhook.intake.row.NewSignal;
import io.incumbent.webhook.intake.row.SignalKey;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests requests that have the key of a stored signal but a different body. */
@Timeout(60)
@NeedsServers
class BodyMismatchTest {

    private static final Map<String, String> SETTINGS = Map.of("standby-policy", "store");
    private static final TestParser PARSER = SignalRequests.parser(SETTINGS);
    private static final SignalKey EVENT_ID = SignalKey.ofEventId("evt_1", /* bodyMayDiffer= */ false);

    private static String url;
    private FencedTestLeadership leader;
    private IntakeFixture fixture;

    @BeforeAll
    static void createDatabase() {
        url = LeadershipStoreFixture.create().url;
    }

    @BeforeEach
    void setUp() {
        leader = FencedTestLeadership.at(url, "a", Duration.ofMinutes(1));
        leader.clearStore();
        leader.execute("TRUNCATE signals, deliveries");
        leader.acquireLeadership();
        fixture = IntakeFixture.of(leader, SETTINGS);
    }

    @AfterEach
    void close() {
        leader.close();
    }

    @Test
    void storesEachBodyOfAnEventIdOnce() {
        var first = acceptedId(write(EVENT_ID, "{\"n\": 1}"));
        var second = acceptedId(write(EVENT_ID, "{\"n\": 2}"));

        assertThat(write(EVENT_ID, "{\"n\":1}")).isEqualTo(new Duplicate(first, MatchedBy.KEY));
        assertThat(write(EVENT_ID, "{\"n\":2}")).isEqualTo(new Duplicate(second, MatchedBy.KEY));
        assertThat(leader.rows("SELECT signal FROM deliveries ORDER BY arrival"))
                .containsExactly(first.toString(), second.toString());
        assertThat(leader.rows("SELECT key FROM signals WHERE id = '" + first + "'"))
                .as("the key that earlier releases use for this event")
                .containsExactly("evt_1");
        assertThat(fixture.wakeups).hasValue(2);
        assertThat(mismatches(fixture, "stored")).isEqualTo(1);
    }

    @Test
    void storesEachBodyOnceWithinOneBatch() {
        var results = fixture.writeBatch(Stream.of("1", "2", "3", "2", "1", "3")
                .map(body -> signal(EVENT_ID, body))
                .toList());

        assertThat(results.subList(3, 6))
                .containsExactly(
                        new Duplicate(acceptedId(results.get(1)), MatchedBy.KEY),
                        new Duplicate(acceptedId(results.get(0)), MatchedBy.KEY),
                        new Duplicate(acceptedId(results.get(2)), MatchedBy.KEY));
        assertThat(deliveredBodies()).containsExactly("1", "2", "3");
    }

    @Test
    void storesEachBodyOnceWhenInstancesWriteConcurrently() throws Exception {
        var signals = new ArrayList<NewSignal>();
        for (int i = 0; i < 30; i++) {
            signals.add(signal(SignalKey.ofEventId("evt_" + i % 5, /* bodyMayDiffer= */ false), String.valueOf(i)));
        }
        var random = new Random(1);

        try (var standby = FencedTestLeadership.at(url, "b", Duration.ofMinutes(1));
                var threads = Executors.newCachedThreadPool()) {
            var other = IntakeFixture.of(standby, SETTINGS);
            var writes = new ArrayList<Callable<List<IntakeResult>>>();
            for (var instance : List.of(fixture, other, fixture, other)) {
                Collections.shuffle(signals, random);
                var batch = List.copyOf(signals);
                writes.add(() -> instance.writeBatch(batch));
            }
            for (var write : threads.invokeAll(writes)) {
                assertThat(write.get()).hasOnlyElementsOfTypes(Accepted.class, Duplicate.class);
            }
        }

        assertThat(deliveredBodies()).hasSize(30).doesNotHaveDuplicates();
    }

    @Test
    void storesBodyWhoseQualifiedKeyIsAlreadyAnEventId() {
        var qualified = EVENT_ID.qualifiedBy(signal(EVENT_ID, "3").bodyDigest());
        write(EVENT_ID, "1");
        write(SignalKey.ofEventId(qualified.text(), /* bodyMayDiffer= */ false), "2");

        assertThat(write(EVENT_ID, "3")).isInstanceOf(Accepted.class);
        assertThat(deliveredBodies()).containsExactly("1", "2", "3");
    }

    @Test
    void storesEventIdsThatPostgresCannotIndex() {
        var ids = List.of("a\0b", "a\0c", "\ud800", "\ud801", "?", "x".repeat(10_000), "x".repeat(255));

        for (var body : List.of("1", "2")) {
            assertThat(fixture.writeBatch(ids.stream()
                            .map(id -> signal(SignalKey.ofEventId(id, /* bodyMayDiffer= */ false), body))
                            .toList()))
                    .hasOnlyElementsOfType(Accepted.class);
        }
        assertThat(leader.rows("SELECT max(length(key)) FROM signals")).containsExactly("255");
    }

    @Test
    void dropsAndCountsDifferentBodyIfRetriesAreDocumentedToDiffer() {
        var key = SignalKey.ofEventId("evt_1", /* bodyMayDiffer= */ true);
        var first = acceptedId(write(key, "{\"attempt\": 1}"));

        assertThat(write(key, "{\"attempt\": 2}")).isEqualTo(new Duplicate(first, MatchedBy.KEY));
        assertThat(deliveredBodies()).hasSize(1);
        assertThat(mismatches(fixture, "dropped")).isEqualTo(1);
    }

    @Test
    void countsMismatchOfClientKey() {
        var key = SignalKey.explicit("order-17");
        var lenient = IntakeFixture.of(leader, Map.of("key-conflict", "duplicate"));
        var first = acceptedId(write(key, "1"));

        assertThat(write(key, "2")).isEqualTo(new Conflict(first));
        assertThat(lenient.writeBatch(List.of(signal(key, "2")))).containsExactly(new Duplicate(first, MatchedBy.KEY));
        assertThat(mismatches(fixture, "rejected")).isEqualTo(1);
        assertThat(mismatches(lenient, "dropped")).isEqualTo(1);
    }

    private IntakeResult write(SignalKey key, String body) {
        return fixture.writeBatch(List.of(signal(key, body))).getFirst();
    }

    private static NewSignal signal(SignalKey key, String body) {
        return SignalRequests.parseValid(PARSER, SignalRequests.of(body)).withKey(key);
    }

    private static UUID acceptedId(IntakeResult result) {
        assertThat(result).isInstanceOf(Accepted.class);
        return ((Accepted) result).id();
    }

    private List<String> deliveredBodies() {
        return leader.rows(
                "SELECT convert_from(body, 'UTF8') FROM signals JOIN deliveries ON signal = id ORDER BY arrival");
    }

    private static double mismatches(IntakeFixture instance, String outcome) {
        return instance.meters
                .get("incumbent.signals.body.mismatches")
                .tag("outcome", outcome)
                .counter()
                .count();
    }
}
