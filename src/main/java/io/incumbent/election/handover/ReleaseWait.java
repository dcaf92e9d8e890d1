package io.incumbent.election.handover;

import io.incumbent.election.loop.Releases;
import io.incumbent.election.protocol.Role;
import io.incumbent.election.store.Threads;
import io.incumbent.platform.logging.Log;
import io.incumbent.platform.logging.LogMessage;
import io.incumbent.platform.time.Deadline;
import io.incumbent.platform.time.Ticker;
import java.util.concurrent.CompletableFuture;

/**
 * Delays the shutdown of a former leader while its {@link Releases} are retried. No other instance can retry them, so
 * the successor would otherwise have to wait for the term and the lease to expire.
 */
final class ReleaseWait {

    // Operators set log levels by category, so all handover messages use the same one.
    private static final Log LOG = Log.of(Handover.class);

    private final Releases releases;
    private final Ticker ticker;
    private final Threads threads;
    private final CompletableFuture<Boolean> canceled = new CompletableFuture<>();
    private volatile Deadline trustedUntil;

    ReleaseWait(Releases releases, Ticker ticker, Threads threads) {
        this.releases = releases;
        this.ticker = ticker;
        this.threads = threads;
        this.trustedUntil = new Deadline(ticker.nanos());
    }

    /** Records the end of the latest validity period. The term expires soon afterward, even without a release. */
    void onLeadership(Role.Leader leader) {
        trustedUntil = leader.trustedUntil();
    }

    /** Waits until the deadline at most. An instance that has not been the leader recently does not wait. */
    void await(Deadline deadline) throws InterruptedException {
        var over = CompletableFuture.anyOf(releases.finished(), canceled);
        var remaining = deadline.earlier(trustedUntil).remaining(ticker.nanos());
        if (!over.isDone() && remaining.isPositive()) {
            LOG.warn(LogMessage.of("a store has not confirmed the release of leadership; retrying before the shutdown."
                            + " Send SIGTERM or SIGINT again to stop waiting.")
                    .with("atMostMs", remaining.toMillis()));
            var _ = threads.await(over, remaining);
        }
    }

    /** Ends the current wait and any later one. */
    void cancel() {
        canceled.complete(true);
    }
}
