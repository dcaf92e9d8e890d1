package io.incumbent.webhook.operations;

import static io.incumbent.webhook.operations.QueueClient.request;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import io.incumbent.stores.NeedsServers;
import io.incumbent.webhook.dispatch.queue.ClaimHandle;
import io.incumbent.webhook.dispatch.queue.ClaimStore.ClaimResult;
import io.incumbent.webhook.dispatch.queue.DispatchConfig;
import io.incumbent.webhook.dispatch.queue.Outcome;
import io.incumbent.webhook.dispatch.queue.QueueDatabase;
import io.incumbent.webhook.dispatch.queue.SourceSelection;
import io.incumbent.webhook.signal.SignalIds;
import java.math.BigDecimal;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Compares lists, counts, dry runs, retries and deletions with a model in memory, for random filters. Deliveries run
 * between all requests, and also concurrently with each confirmed operation.
 */
@NeedsServers
class SelectionModelTest {

    private static final Instant START = Instant.parse("2026-01-02T00:00:00Z");
    private static final List<String> SOURCES = List.of("shop", "bank");
    private static final List<String> ERRORS = List.of("500", "500: request 1", "422: 100% of_it");
    private static final List<String> EVENTS = List.of("push", "push: force", "ping");

    /** @param values the strings, numbers and keywords that each pointer selects */
    @SuppressWarnings("ArrayRecordComponent") // Bodies are compared by identity.
    private record Body(byte[] bytes, Map<String, List<Object>> values) {}

    private record Keyword(String text) {}

    private static final List<Body> BODIES = List.of(
            body("{\"a\": \"cus_007\"}", "/a", "cus_007"),
            body("{\"a\": \"cusX007\", \"b\": \"cus_007\"}", "/a", "cusX007"),
            body("{\"\\u0061\": \"cus\\u005f007\"}", "/a", "cus_007"),
            body("{\"a\": \"cus_007\", \"a\": \"CUS_007\"}", "/a", "CUS_007"),
            body("{\"a\": \"x\\/y\\\"z\\\\%=\"}", "/a", "x/y\"z\\%="),
            body("{\"a\": \"Jürgen 🚀\"}", "/a", "Jürgen 🚀"),
            body("{\"a\": \"J\\u00fcrgen \\ud83d\\ude80\"}", "/a", "Jürgen 🚀"),
            body("{\"a\": \"\"}", "/a", ""),
            body("{\"a\": \"100\"}", "/a", "100"),
            body("{\"a\": 100.00}", "/a", new BigDecimal(100)),
            body("{\"a\"\r\n:\t0.00100E+5\n}", "/a", new BigDecimal(100)),
            body("{\"a\": -0.0}", "/a", BigDecimal.ZERO),
            body("{\"a\": 90.07199254740993e14}", "/a", new BigDecimal("9007199254740993")),
            body("{\"a\": 1e2}", "/a", new BigDecimal(100)),
            body("{\"a\": 9007199254740993}", "/a", new BigDecimal("9007199254740993")),
            body("{\"a\": 1e999}", "/a", new BigDecimal("1e999")),
            body("{\"a\": null}", "/a", new Keyword("null")),
            body("{\"a\": true}", "/a", new Keyword("true")),
            body("{\"a\": {\"b/~\\\"\": \"true\"}}", "/a/b~1~0\"", "true"),
            body("{\"a\": [{\"n\": 1}, {}, 2, {\"n\": \"cus_007\"}]}", "/a/*/n", BigDecimal.ONE, "cus_007"),
            body("[100, \"cus_007\"]", "/1", "cus_007"),
            unreadable("{\"a\": 1e999999}".getBytes(UTF_8)),
            unreadable("{\"a\": \"cus_007\", \"b\": \"\\u0000\"}".getBytes(UTF_8)),
            unreadable("{\"a\": \"cus_007\", \"b\": \"\\ud800\"}".getBytes(UTF_8)),
            unreadable("{\"a\": \"cus_007\", \"b\": \"é\"}".getBytes(ISO_8859_1)),
            unreadable("{\"a\": \"cus_007\"".getBytes(UTF_8)),
            unreadable("a=cus_007&b=\0".getBytes(UTF_8)),
            unreadable("[".repeat(50_000).getBytes(UTF_8)),
            unreadable(new byte[0]));

    private static final List<String> POINTERS = List.of("/a", "/a", "/a", "/a/b~1~0\"", "/a/*/n", "/1", "/missing");
    private static final List<String> VALUES = List.of(
            "cus_007",
            "cus_007",
            "cus_00",
            "x/y\"z\\%=",
            "Jürgen 🚀",
            "",
            "100",
            "1.0e2",
            "0100",
            "0",
            "1",
            "9007199254740993",
            "9007199254740992",
            "1e999",
            "null",
            "true",
            "%");

    private static final class Signal {
        final UUID id;
        final String source;
        final String key;
        final Instant receivedAt;
        String event;
        Body body;
        String status = "QUEUED";
        String detail = "";
        int attempt;

        Signal(UUID id, Random random) {
            this.id = id;
            source = pick(random, SOURCES);
            key = "key-" + random.nextInt(30);
            receivedAt = START.plusSeconds(random.nextInt(100));
            event = pick(random, EVENTS);
            body = pick(random, BODIES);
        }

        String state() {
            return status + " " + attempt;
        }
    }

    private record Criterion(String text, Predicate<Signal> test) {}

    @AutoClose
    private final QueueDatabase queue = new QueueDatabase();

    private final QueueDatabase.Worker worker = queue.worker("a", DispatchConfig.Workers.ALL);
    private final QueueClient client = new QueueClient(queue, worker);
    private final SignalIds ids = new SignalIds();
    private final List<Signal> signals = new ArrayList<>();

    @ParameterizedTest
    @ValueSource(longs = {1, 2})
    void everyOperationAgreesWithTheModel(long seed) throws SQLException {
        var random = new Random(seed);
        receive(random, 150);
        long changed = 0;
        long left = 0;
        for (int round = 0; round < 40; round++) {
            deliver(random.nextLong()).forEach(Runnable::run);
            for (int i = 0; i < 4; i++) {
                checkSearch(randomFilter(random), 1 + random.nextInt(60));
            }
            var result = checkOperation(random);
            changed += result.total();
            left += result.left().total();
        }

        assertThat(List.of(changed, left)).allMatch(count -> count > 20);
        assertThat(queue.queryValue("SELECT sum(signal_count) FROM leadership_orders"))
                .isEqualTo(String.valueOf(changed));
    }

    private void checkSearch(List<Criterion> filter, int pageSize) {
        var expected = matching(filter).reversed().stream().map(it -> it.id).toList();

        assertThat(client.list(pageSize, texts(filter))).as(describe(filter)).isEqualTo(expected);
        assertThat(client.count(texts(filter))).as(describe(filter)).isEqualTo(expected.size());
    }

    private Batch checkOperation(Random random) throws SQLException {
        var filter = randomFilter(random);
        var change = random.nextInt(5) == 0 ? SignalChange.DELETE : SignalChange.REPLAY;
        var matches = matching(filter);
        var shown = new HashMap<Signal, String>();
        matches.stream().filter(it -> change.appliesTo(it.status)).forEach(it -> shown.put(it, it.state()));
        var request = request(change, true, "name", texts(filter));

        var preview = client.finish(request);
        assertThat(preview.pending())
                .as(describe(filter))
                .isEqualTo(StatusCounts.of(shown.keySet().stream().map(it -> it.status)));

        // Before the operator confirms, signals arrive, are delivered, and are retried by someone else.
        receive(random, 5);
        var other = pick(random, signals);
        if (SignalChange.REPLAY.appliesTo(other.status)) {
            client.operations.retry(other.id, QueueOperations.ExpectedState.ANY, QueueClient.COMMAND);
            queue.execute("DELETE FROM leadership_orders WHERE signal_filter LIKE 'id=%'");
            other.status = "QUEUED";
        }
        deliver(random.nextLong()).forEach(Runnable::run);
        long deliverySeed = random.nextLong();
        var deliveries = CompletableFuture.supplyAsync(() -> deliver(deliverySeed));
        var result = client.confirm(request, preview);
        var outcomes = deliveries.join();

        // A concurrent delivery can have come first. Otherwise, exactly the signals that were unchanged have changed.
        var unchanged = shown.keySet().stream()
                .filter(it -> it.state().equals(shown.get(it)))
                .toList();
        var touched = queue.queryColumn(
                change == SignalChange.DELETE
                        ? "SELECT signal FROM deliveries WHERE status = 'DELETED'"
                        : "SELECT signal FROM deliveries WHERE retried_at > (SELECT max(ordered_at) FROM"
                                + " leadership_orders WHERE ordered_at > '%s')".formatted(preview.startedAt()));
        var changed = unchanged.stream()
                .filter(it -> touched.contains(it.id.toString()))
                .toList();
        changed.forEach(signal -> apply(change, signal));
        outcomes.forEach(Runnable::run);
        assertThat(unchanged).allMatch(it -> changed.contains(it) || !it.state().equals(shown.get(it)));
        assertThat(result.total()).as(describe(filter)).isEqualTo(changed.size());
        assertThat(result.left().total()).isEqualTo(matches.size() - changed.size());
        assertThat(queue.queryColumn("SELECT status || ' ' || attempt FROM deliveries ORDER BY signal"))
                .isEqualTo(signals.stream().map(Signal::state).toList());
        return result;
    }

    private static void apply(SignalChange change, Signal signal) {
        signal.status = change == SignalChange.DELETE ? "DELETED" : "QUEUED";
        if (change == SignalChange.DELETE) {
            signal.detail = "";
            signal.event = "";
            signal.body = unreadable(new byte[0]);
        }
    }

    /** Delivers some of the due signals, and returns the updates for the model. */
    private List<Runnable> deliver(long seed) {
        var random = new Random(seed);
        var updates = new ArrayList<Runnable>();
        try {
            var result = worker.claims().claim("a", 40, SourceSelection.ALL, Duration.ofHours(1));
            var outcomes = new HashMap<ClaimHandle, Outcome>();
            for (var claimed : ((ClaimResult.Claimed) result).signals()) {
                var status = pick(random, List.of("COMPLETED", "FAILED", "DEAD"));
                var detail = status.equals("COMPLETED") ? "200" : pick(random, ERRORS);
                outcomes.put(
                        claimed.handle(),
                        switch (status) {
                            case "COMPLETED" -> new Outcome.Completed(detail);
                            case "FAILED" -> new Outcome.Failed(Duration.ofHours(random.nextInt(2)), detail);
                            default -> new Outcome.Dead("410", detail);
                        });
                updates.add(() -> signals.stream()
                        .filter(signal -> signal.id.equals(claimed.handle().signal()))
                        .forEach(signal -> {
                            signal.status = status;
                            signal.detail = detail;
                            signal.attempt++;
                        }));
            }
            if (!outcomes.isEmpty()) {
                worker.claims().settle(outcomes);
            }
        } catch (SQLException e) {
            throw new IllegalStateException(e);
        }
        return updates;
    }

    private void receive(Random random, int count) {
        var rows = new ArrayList<String>();
        for (int i = 0; i < count; i++) {
            var signal = new Signal(ids.next(), random);
            signals.add(signal);
            rows.add("('%s'::uuid, '%s', '%s', %d, '\\x%s'::bytea, E'A: b\\nX-Event: %s\\n', '%s'::timestamptz)"
                    .formatted(
                            signal.id,
                            signal.source,
                            signal.key,
                            signals.size(),
                            HexFormat.of().formatHex(signal.body.bytes()),
                            signal.event,
                            signal.receivedAt));
        }
        queue.execute("""
                WITH stored AS (
                    INSERT INTO signals (id, source, key, key_use, body, headers, received_at, group_name, body_digest,
                                         received_by)
                    SELECT *, '%s', '', 'test' FROM (VALUES %s) AS rows RETURNING id, group_name, source)
                INSERT INTO deliveries (signal, group_name, source) TABLE stored
                """.formatted(client.runner.group(), String.join(", ", rows)));
    }

    private static List<Criterion> randomFilter(Random random) {
        var status = pick(random, List.of("QUEUED", "FAILED", "DEAD", "COMPLETED", "DELETED"));
        var source = pick(random, SOURCES);
        var key = "key-" + random.nextInt(30);
        var error = pick(random, List.of("500", "0% of_", "50_", "request"));
        var exactError = pick(random, List.of("500", "", "200"));
        var after = START.plusSeconds(random.nextInt(60));
        var before = START.plusSeconds(40 + random.nextInt(60));
        var event = pick(random, EVENTS);
        var criteria = Arrays.asList(
                new Criterion("status=" + status, it -> it.status.equals(status)),
                new Criterion("source=" + source, it -> it.source.equals(source)),
                new Criterion("key=" + key, it -> it.key.equals(key)),
                new Criterion("error=" + error, it -> it.detail.contains(error)),
                new Criterion("exactError=" + exactError, it -> it.detail.equals(exactError)),
                new Criterion("receivedAfter=" + after, it -> !it.receivedAt.isBefore(after)),
                new Criterion("receivedBefore=" + before, it -> it.receivedAt.isBefore(before)),
                new Criterion("completedAfter=" + START, it -> it.status.equals("COMPLETED")),
                new Criterion("header=x-EVENT: " + event, it -> it.event.equals(event)),
                where(pick(random, POINTERS), pick(random, VALUES)),
                where("/a", pick(random, VALUES)));
        Collections.shuffle(criteria, random);
        return criteria.subList(0, random.nextInt(4));
    }

    private static Criterion where(String pointer, String text) {
        Predicate<Object> equal = value -> switch (value) {
            case BigDecimal number -> text.matches("0|[1-9][0-9.e]*") && number.compareTo(new BigDecimal(text)) == 0;
            case Keyword keyword -> keyword.text().equals(text);
            default -> value.equals(text);
        };
        return new Criterion(
                "where=" + pointer + "=" + text,
                it -> it.body.values().getOrDefault(pointer, List.of()).stream().anyMatch(equal));
    }

    /** Random filters rarely combine the pointer and the value that an awkward body needs. */
    @Test
    void everyBodyAgreesWithTheModelForEveryCondition() {
        receive(new Random(3), 300);
        assertThat(signals.stream().map(it -> it.body).distinct()).hasSameSizeAs(BODIES);

        POINTERS.stream()
                .distinct()
                .forEach(pointer -> VALUES.forEach(value -> checkSearch(List.of(where(pointer, value)), 1000)));
    }

    private List<Signal> matching(List<Criterion> filter) {
        return signals.stream()
                .filter(signal -> filter.stream().allMatch(it -> it.test().test(signal)))
                .toList();
    }

    private static String[] texts(List<Criterion> filter) {
        return filter.stream().map(Criterion::text).toArray(String[]::new);
    }

    private static String describe(List<Criterion> filter) {
        return filter.stream().map(Criterion::text).collect(joining(" "));
    }

    private static Body body(String json, String pointer, Object... values) {
        return new Body(json.getBytes(UTF_8), Map.of(pointer, List.of(values)));
    }

    private static Body unreadable(byte[] bytes) {
        return new Body(bytes, Map.of());
    }

    private static <T> T pick(Random random, List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }
}
