package io.incumbent.election.postgres;

import static java.util.concurrent.CompletableFuture.supplyAsync;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.incumbent.Extended;
import io.incumbent.election.EndReason;
import io.incumbent.election.Term;
import io.incumbent.election.protocol.TermResponse;
import io.incumbent.election.protocol.TermResponse.Granted;
import io.incumbent.election.protocol.VerifyResponse;
import io.incumbent.stores.NeedsServers;
import io.incumbent.stores.PostgresServer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(120)
@NeedsServers
@Extended
class ClaimRaceTest {

    private static LeadershipStoreFixture store;

    @BeforeAll
    static void startServer() {
        store = LeadershipStoreFixture.create();
    }

    @BeforeEach
    void clearStore() {
        store.clear();
    }

    @Test
    void onlyOneConcurrentClaimWinsFirstTerm() throws Exception {
        for (int round = 0; round < 30; round++) {
            store.clear();
            assertThat(grantedResponses(claimConcurrently(1))).hasSize(1);
        }
    }

    @Test
    void onlyOneConcurrentClaimWinsAfterExpiry() throws Exception {
        store.instance("x").claimOrFail(1);
        for (int round = 1; round <= 30; round++) {
            store.advanceTime("11 s");

            assertThat(grantedResponses(claimConcurrently(round)))
                    .extracting(response -> response.record().term())
                    .containsExactly(new Term(round + 1));
        }
    }

    @Test
    void claimRacingWithReleaseLeavesNoLeader() throws Exception {
        var a = store.instance("a");
        for (int round = 1; round <= 60; round++) {
            int bid = round;
            runConcurrently(List.of(() -> a.claim(bid), () -> {
                a.release(bid, EndReason.UNVERIFIED);
                return new TermResponse.Failed(); // A placeholder, because a release returns nothing.
            }));

            assertThat(a.readBack()).isEqualTo(new VerifyResponse.Observed(Optional.empty()));
            assertThat(store.rows("SELECT * FROM leadership_history WHERE lost_at IS NULL"))
                    .isEmpty();
        }
    }

    @Test
    void claimRacingWithCordonIsVisibleOrRejected() throws Exception {
        var a = store.instance("a");
        for (int round = 1; round <= 60; round++) {
            int bid = round;
            store.clear();
            a.writeHeartbeat();
            var leaderAfterCordon = new AtomicReference<VerifyResponse>();

            var responses = runConcurrently(List.of(() -> a.claim(bid), () -> {
                store.execute("UPDATE instance_metadata SET candidacy = 'cordoned'");
                leaderAfterCordon.set(a.readBack());
                return new TermResponse.Failed(); // A placeholder, because a cordon returns nothing.
            }));

            var grantedTerm = grantedResponses(responses).stream().findFirst().map(Granted::record);
            assertThat(leaderAfterCordon).hasValue(new VerifyResponse.Observed(grantedTerm));
        }
    }

    @Test
    void termThatWaitedForReleaseStartsAfterIt() throws Exception {
        store.instance("a").claimOrFail(1);
        try (var release = PostgresServer.connect(store.url);
                var statement = release.createStatement()) {
            release.setAutoCommit(false);
            statement.execute("SELECT FROM leadership FOR UPDATE");
            var claim = supplyAsync(() -> store.instance("b").claimOrFail(1), Thread::startVirtualThread);
            await("the claim waits for the row lock")
                    .until(() -> !store.rows("SELECT 1 FROM pg_stat_activity"
                                    + " WHERE datname = current_database() AND wait_event_type = 'Lock'")
                            .isEmpty());

            statement.execute("UPDATE leadership SET released_at = clock_timestamp()");
            statement.execute("UPDATE leadership_history SET lost_at = clock_timestamp(), lost_reason = 'shutdown'");
            release.commit();
            claim.join();
        }

        assertThat(store.rows("SELECT max(lost_at) <= max(gained_at) FROM leadership_history"))
                .containsExactly("t");
    }

    @Test
    void renewalRacingWithSuccessorClaimLeavesOneHolder() throws Exception {
        var a = store.instance("a");
        var b = store.instance("b");
        for (int round = 1; round <= 60; round++) {
            int bid = round;
            store.clear();
            var term = a.claimOrFail(bid).term();
            store.advanceTime("11 s");

            var responses = runConcurrently(List.of(() -> a.renew(bid, term), () -> b.claim(bid)));

            assertThat(grantedResponses(responses)).hasSize(1);
        }
    }

    private static List<TermResponse> claimConcurrently(long bid) throws Exception {
        return runConcurrently(Stream.of("a", "b", "c")
                .map(store::instance)
                .<Callable<TermResponse>>map(bidder -> () -> bidder.claim(bid))
                .toList());
    }

    private static List<Granted> grantedResponses(List<TermResponse> responses) {
        return responses.stream()
                .filter(Granted.class::isInstance)
                .map(Granted.class::cast)
                .toList();
    }

    private static List<TermResponse> runConcurrently(List<Callable<TermResponse>> calls) throws Exception {
        var start = new CyclicBarrier(calls.size());
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            var responses = new ArrayList<Future<TermResponse>>();
            for (var call : calls) {
                responses.add(threads.submit(() -> {
                    start.await();
                    return call.call();
                }));
            }
            var results = new ArrayList<TermResponse>();
            for (var response : responses) {
                results.add(response.get());
            }
            return results;
        }
    }
}
