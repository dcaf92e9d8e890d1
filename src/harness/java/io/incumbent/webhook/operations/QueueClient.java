package io.incumbent.webhook.operations;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.mapping;
import static java.util.stream.Collectors.toList;

import io.incumbent.api.http.QueryParams;
import io.incumbent.api.queue.SignalFilters;
import io.incumbent.platform.config.TestConfig;
import io.incumbent.platform.database.query.QueryConfig;
import io.incumbent.platform.database.query.QueryRunner;
import io.incumbent.webhook.dispatch.queue.QueueDatabase;
import io.incumbent.webhook.search.PostgresSignalSearch;
import io.incumbent.webhook.search.SignalFilter;
import io.incumbent.webhook.search.SignalScan;
import io.incumbent.webhook.search.SignalSearch;
import io.incumbent.webhook.signal.LocalWakeup;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/** Searches and changes the signals of a {@link QueueDatabase}, as one instance does for its callers. */
public final class QueueClient {

    public static final QueueCommand COMMAND = new QueueCommand("tester", Optional.of("bad release"));

    public final LocalWakeup wakeup = new LocalWakeup();
    public final QueryRunner runner;
    public final SignalScan scan;
    public final SignalSearch search;
    public final QueueOperations operations;

    public QueueClient(QueueDatabase queue, QueueDatabase.Worker worker) {
        var pool = queue.newConnectionPool(UnaryOperator.identity());
        var identity = worker.fenced().identity();
        var config = TestConfig.of(QueryConfig.class, Map.of("incumbent.query.timeout", "8s"));
        runner = new QueryRunner(pool, identity, config, 40);
        scan = new SignalScan(runner, System::nanoTime);
        search = new PostgresSignalSearch(runner, scan, Map.of());
        operations = new PostgresQueueOperations(pool, identity, scan, wakeup);
    }

    /** Parses criteria such as {@code status=DEAD}, which have the names that the API uses. */
    public static SignalFilter filter(String... criteria) {
        return SignalFilters.parse(new QueryParams(Stream.of(criteria)
                .map(criterion -> criterion.split("=", 2))
                .collect(groupingBy(parts -> parts[0], mapping(parts -> parts[1], toList())))));
    }

    /** Returns the first request of an operation that has the given name. */
    public static BulkRequest request(SignalChange change, boolean dryRun, String name, String... criteria) {
        return new BulkRequest(
                change,
                filter(criteria),
                dryRun,
                Optional.empty(),
                Optional.of(name),
                Optional.empty(),
                Long.MAX_VALUE,
                COMMAND,
                COMMAND.issuedBy());
    }

    public static BulkRequest withCursor(BulkRequest request, boolean dryRun, BatchCursor cursor) {
        return new BulkRequest(
                request.change(),
                request.filter(),
                dryRun,
                Optional.of(cursor),
                request.name(),
                request.idempotencyKey(),
                request.maxCount(),
                request.command(),
                request.principal());
    }

    public Batch run(SignalChange change, String... criteria) throws SQLException {
        return finish(request(change, false, UUID.randomUUID().toString(), criteria));
    }

    /** Follows the cursors, and returns the last response. */
    public Batch finish(BulkRequest request) throws SQLException {
        var batch = operations.step(request);
        while (batch.next().isPresent()) {
            batch = operations.step(
                    withCursor(request, request.dryRun(), batch.next().get()));
        }
        return batch;
    }

    public Batch confirm(BulkRequest dryRun, Batch result) throws SQLException {
        return finish(withCursor(dryRun, false, result.preview().orElseThrow().confirmation()));
    }

    /** Returns the IDs of all matches, newest first. */
    public List<UUID> list(int pageSize, String... criteria) {
        var ids = new ArrayList<UUID>();
        Optional<UUID> cursor = Optional.empty();
        do {
            var page = search.find(filter(criteria), cursor, pageSize);
            page.signals().forEach(entry -> ids.add(entry.id()));
            cursor = page.next();
        } while (cursor.isPresent());
        return ids;
    }

    public long count(String... criteria) {
        long count = 0;
        Optional<UUID> cursor = Optional.empty();
        do {
            var part = search.count(filter(criteria), cursor);
            count += part.count();
            cursor = part.next();
        } while (cursor.isPresent());
        return count;
    }
}
