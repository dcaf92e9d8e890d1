package io.incumbent.election.loop;

import io.incumbent.election.LeaderRecord;
import io.incumbent.election.protocol.Event;
import io.incumbent.election.protocol.VerifyResponse;
import io.incumbent.election.store.ElectionStores;
import io.incumbent.election.store.StoreCalls.CallKind;
import io.incumbent.platform.time.Deadline;
import io.incumbent.platform.time.Ticker;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Verifies the term on a new connection when an external system reports that it has seen a newer term. If PostgreSQL
 * reports a different holder, the leader steps down.
 *
 * <p>PostgreSQL is queried at most once per second. More frequent calls reuse the most recent result.
 */
public final class TermConfirmation {

    private static final Duration MIN_INTERVAL = Duration.ofSeconds(1);

    private final Ticker ticker;
    private final ElectionStores stores;
    private final Consumer<Event> inbox;
    private @Nullable Query lastQuery;

    private record Query(LeaderRecord expected, Deadline reusableUntil, CompletableFuture<Boolean> confirmed) {

        boolean isReusable(long now) {
            return !reusableUntil.hasPassed(now) || !confirmed.isDone();
        }
    }

    public TermConfirmation(Ticker ticker, ElectionStores stores, Consumer<Event> inbox) {
        this.ticker = ticker;
        this.stores = stores;
        this.inbox = inbox;
    }

    /**
     * Checks the given leadership against PostgreSQL.
     *
     * @param expected the record under which this instance is acting as the leader
     * @return a stage that completes with true if PostgreSQL confirms the record, and with false if it reports another
     *     one, does not respond, or cannot be queried yet because the latest query was for another record
     */
    public CompletionStage<Boolean> confirm(LeaderRecord expected) {
        Query query;
        synchronized (this) {
            long now = ticker.nanos();
            if (lastQuery != null && lastQuery.isReusable(now)) {
                return lastQuery.expected().equals(expected)
                        ? lastQuery.confirmed()
                        : CompletableFuture.completedStage(false);
            }
            query = new Query(expected, Deadline.after(MIN_INTERVAL, now), new CompletableFuture<>());
            lastQuery = query;
        }
        stores.submit(
                CallKind.READ_BACK,
                stores.terms()::readBack,
                response -> query.confirmed().complete(checkResponse(expected, response)));
        return query.confirmed();
    }

    private boolean checkResponse(LeaderRecord expected, Optional<VerifyResponse> response) {
        var observed = response.flatMap(it -> it.expecting(Optional.of(expected.bid())));
        if (observed.isEmpty()) {
            return false;
        }
        var holder = observed.get().holder();
        if (holder.equals(Optional.of(expected))) {
            return true;
        }
        inbox.accept(new Event.HolderMismatch(expected.bid(), holder));
        return false;
    }
}
