package io.incumbent.api.queue;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.incumbent.election.Term;
import io.incumbent.webhook.dispatch.queue.ClaimHandle;
import io.incumbent.webhook.dispatch.queue.ClaimLeases;
import io.incumbent.webhook.dispatch.queue.ClaimRequest;
import io.incumbent.webhook.dispatch.queue.ClaimStore;
import io.incumbent.webhook.dispatch.queue.ClaimedSignal;
import io.incumbent.webhook.dispatch.queue.Outcome;
import io.incumbent.webhook.dispatch.queue.SourceSelection;
import io.incumbent.webhook.operations.QueueCommand;
import io.incumbent.webhook.operations.QueueOperations.ChangeResult;
import io.incumbent.webhook.query.DeliveryHealth;
import io.incumbent.webhook.query.QueueCounts;
import io.incumbent.webhook.query.SignalQueries;
import io.incumbent.webhook.search.SignalFilter;
import io.incumbent.webhook.search.SignalSearch;
import io.incumbent.webhook.signal.EmbeddedJson;
import io.incumbent.webhook.signal.SignalBody;
import io.incumbent.webhook.signal.TraceContext;
import jakarta.enterprise.inject.Alternative;
import jakarta.inject.Singleton;
import java.nio.charset.StandardCharsets;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * A stub queue that contains one signal, {@link #SIGNAL_ID}. It returns configurable results and records every call.
 */
@Alternative
@Singleton
public class TestQueue implements ClaimStore, SignalQueries, SignalSearch {

    static final UUID SIGNAL_ID = UUID.fromString("019aa5d0-7c1e-7d3a-9f00-3b1c0d5e6f70");

    private static final TraceContext TRACE = new TraceContext(
            "00-4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7-01", Optional.of("congo=t61rcWkgMzE"));

    /** A body with whitespace and more digits than a double can hold, to verify that the API returns it verbatim. */
    static final String BODY = "{\"amount\": 12345678901234567890.1234567890e-5,\n \"name\": \"Jürgen \uD83D\uDE80\"}";

    private static final String DEAD = "DEAD";

    private final List<String> calls = new CopyOnWriteArrayList<>();
    private volatile @Nullable Exception failure;
    private volatile boolean leader;
    private volatile boolean claimsLost;
    private volatile String status = DEAD;
    private volatile String reportedStatus = "PROCESSING";
    private volatile String retriedBy = "";
    private volatile int signalCount;
    private volatile Duration signalAge = Duration.ZERO;

    /** The number of signals passed to {@link #release}, which frees the memory reserved for their bodies. */
    final AtomicInteger releasedCount = new AtomicInteger();

    public void reset() {
        calls.clear();
        failure = null;
        leader = true;
        claimsLost = false;
        status = DEAD;
        reportedStatus = "PROCESSING";
        retriedBy = "";
        signalCount = 1;
        signalAge = Duration.ZERO;
    }

    void failWith(Exception e) {
        failure = e;
    }

    void becomeStandby() {
        leader = false;
    }

    void invalidateAllClaims() {
        claimsLost = true;
    }

    void setTimeSinceQueued(Duration time) {
        signalAge = time;
    }

    void setSignalCount(int signals) {
        signalCount = signals;
    }

    /** Returns the caller that requested the last retry. */
    String retriedBy() {
        return retriedBy;
    }

    void setStatus(String newStatus) {
        status = newStatus;
        reportedStatus = newStatus;
    }

    List<String> calls() {
        return calls;
    }

    @Override
    public ClaimResult claim(String owner, int max, SourceSelection sources, Duration lease) throws SQLException {
        return claim(owner, ClaimRequest.of(max).withSources(sources), ClaimLeases.uniform(lease));
    }

    @Override
    public ClaimStore withMemoryPartition(int parts) {
        return this;
    }

    @Override
    public ClaimResult claim(String owner, ClaimRequest request, ClaimLeases leases) throws SQLException {
        recordCall("claim %d for %d s on %s"
                .formatted(request.max(), leases.standard().toSeconds(), describeCurrentThread()));
        var handle = new ClaimHandle(SIGNAL_ID, owner, 3);
        var signal = new ClaimedSignal(
                handle,
                0,
                "shop",
                "k-1",
                Optional.of("customer-17"),
                Optional.of("application/json"),
                Optional.of(TRACE),
                Optional.empty(),
                true,
                body(),
                Instant.parse("2026-01-02T03:04:05Z"),
                Duration.ofMillis(12_345),
                Duration.ofMillis(345),
                Optional.of(new Term(7)));
        return leader ? new ClaimResult.Claimed(List.of(signal), false, 0) : new ClaimResult.NotLeader();
    }

    @Override
    public void release(Collection<ClaimedSignal> signals) {
        releasedCount.addAndGet(signals.size());
    }

    @Override
    public Settlement settle(Map<ClaimHandle, Outcome> outcomes) throws SQLException {
        outcomes.forEach((claim, outcome) -> calls.add("settle %d %s".formatted(claim.attempt(), outcome)));
        throwIfFailing();
        boolean completed = outcomes.values().stream().allMatch(Outcome.Completed.class::isInstance);
        return leader || completed
                ? new Settlement(validClaims(outcomes.keySet()), false)
                : new Settlement(Set.of(), true);
    }

    @Override
    public boolean extend(ClaimHandle claim, Duration lease) throws SQLException {
        calls.add("extend %d for %d s".formatted(claim.attempt(), lease.toSeconds()));
        throwIfFailing();
        return !validClaims(Set.of(claim)).isEmpty();
    }

    @Override
    public Extension extend(Collection<ClaimHandle> claims, ClaimLeases leases) {
        throw new UnsupportedOperationException("only the dispatcher extends claims in bulk");
    }

    private Set<ClaimHandle> validClaims(Collection<ClaimHandle> claims) {
        return claimsLost || claims.stream().anyMatch(claim -> !claim.signal().equals(SIGNAL_ID))
                ? Set.of()
                : Set.copyOf(claims);
    }

    ChangeResult change(UUID signal, String call, QueueCommand command) throws SQLException {
        recordCall(call);
        retriedBy = command.issuedBy();
        if (!signal.equals(SIGNAL_ID)) {
            return new ChangeResult.NotFound();
        }
        return status.equals(DEAD) ? new ChangeResult.Changed() : new ChangeResult.Left(status);
    }

    @Override
    public Optional<Queued> findQueued(UUID id) {
        return id.equals(SIGNAL_ID) ? Optional.of(new Queued("shop", signalAge)) : Optional.empty();
    }

    @Override
    public Optional<Details> findById(UUID id) {
        recordQuery("read on " + describeCurrentThread());
        var from = Instant.parse("2026-01-02T03:04:06Z");
        return id.equals(SIGNAL_ID)
                ? Optional.of(new Details(
                        entry(id),
                        Optional.of("application/json"),
                        Optional.of(TRACE.traceparent()),
                        TRACE.tracestate(),
                        Optional.of(from.plusSeconds(4)),
                        Optional.of("10.0.0.7 token=3fa1b2c4"),
                        List.of(
                                new Attempt(
                                        1,
                                        "web-0-1c9e04ab",
                                        Optional.of(7L),
                                        from,
                                        Optional.of(from.plusMillis(7)),
                                        "failed",
                                        Optional.of("503 after 7 ms")),
                                new Attempt(
                                        2,
                                        "pull-x",
                                        Optional.empty(),
                                        from.plusSeconds(5),
                                        Optional.empty(),
                                        "processing",
                                        Optional.empty())),
                        Optional.empty(),
                        Optional.empty(),
                        new EmbeddedJson(new SignalBody(BODY.getBytes(UTF_8)))))
                : Optional.empty();
    }

    @Override
    public String recentTrafficJson() {
        return """
                [{"source": "shop", "minute": "2026-01-02T03:05:00+00:00", "received": 3, "completed": 0, "open": 3, \
                "completedAt": null, "failedAt": null}]""";
    }

    @Override
    public QueueCounts counts() {
        recordQuery("counts");
        return new QueueCounts(Instant.parse("2026-01-02T03:05:09Z"), 3, 1, 2, 0, 0, 0, 0.4);
    }

    @Override
    public List<String> sources(int limit) {
        return List.of("shop");
    }

    @Override
    public int bodySize(UUID id) {
        return 0;
    }

    @Override
    public DeliveryHealth health() {
        return new DeliveryHealth(0, 0.4, false, List.of(), List.of(), List.of());
    }

    @Override
    public Page find(SignalFilter filter, Optional<UUID> cursor, int limit) {
        recordQuery("find %d [%s] %s".formatted(limit, filter.describe(), cursor));
        return new Page(entries(List.of(SIGNAL_ID)), signalCount > limit ? Optional.of(SIGNAL_ID) : Optional.empty());
    }

    @Override
    public Count count(SignalFilter filter, Optional<UUID> cursor) {
        recordQuery("count [%s] %s".formatted(filter.describe(), cursor));
        return new Count(3, Map.of(DEAD, 3L), Optional.empty());
    }

    @Override
    public List<Entry> entries(List<UUID> ids) {
        return ids.stream().map(this::entry).toList();
    }

    private Entry entry(UUID id) {
        return new Entry(
                id,
                "shop",
                "k-1",
                Optional.of("order.created"),
                Optional.of("customer-17"),
                reportedStatus,
                Instant.parse("2026-01-02T03:04:05Z"),
                "web-0-1c9e04ab",
                Optional.of(7L),
                Optional.of(Instant.parse("2026-01-02T03:04:20Z")),
                2,
                Optional.empty(),
                Optional.of("503 after 7 ms"));
    }

    private static SignalBody body() {
        return new SignalBody(BODY.getBytes(StandardCharsets.UTF_8));
    }

    private static String describeCurrentThread() {
        return Thread.currentThread().isVirtual() ? "a virtual thread" : "a thread of the server";
    }

    private void recordCall(String call) throws SQLException {
        calls.add(call);
        throwIfFailing();
    }

    private void throwIfFailing() throws SQLException {
        switch (failure) {
            case SQLException e -> throw e;
            case RuntimeException e -> throw e;
            case null, default -> {}
        }
    }

    private void recordQuery(String call) {
        calls.add(call);
        if (failure instanceof RuntimeException e) {
            throw e;
        }
    }
}
