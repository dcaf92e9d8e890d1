package io.incumbent.process;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;

/**
 * Polls instances continuously, and reports two leaders and terms that do not increase.
 *
 * <p>A response is compared only with responses that had arrived before its request was sent. A slow response therefore
 * never counts as a violation.
 */
public final class LeaderAudit implements AutoCloseable {

    private static final Duration POLL_INTERVAL = Duration.ofMillis(20);

    private final LeadershipClient client = new LeadershipClient(Duration.ofSeconds(2));
    private final AtomicLong highestTerm = new AtomicLong();
    private final Map<Long, String> leadersByTerm = new ConcurrentHashMap<>();
    private final Set<String> violations = ConcurrentHashMap.newKeySet();
    private volatile boolean closed;

    /** Polls the instance until it exits. Each instance has its own thread, so a frozen one delays no other. */
    public void watch(InstanceProcess instance) {
        Thread.ofVirtual().name("leader-audit").start(() -> {
            while (!closed && instance.isAlive()) {
                sample(() -> client.leadership(instance.httpPort()));
                LockSupport.parkNanos(POLL_INTERVAL.toNanos());
            }
        });
    }

    /** Sends one request and checks its response. */
    public void sample(Supplier<Optional<LeadershipView>> request) {
        long highestBefore = highestTerm.get();
        request.get().filter(LeadershipView::isLeader).ifPresent(view -> {
            long term = view.term().orElseThrow();
            if (term < highestBefore) {
                violations.add("two leaders: %s reported term %s after term %s had begun"
                        .formatted(view.instance(), term, highestBefore));
            }
            var firstLeader = leadersByTerm.computeIfAbsent(term, _ -> view.instance());
            if (!firstLeader.equals(view.instance())) {
                violations.add("two leaders: %s and %s reported term %s".formatted(firstLeader, view.instance(), term));
            }
            highestTerm.accumulateAndGet(term, Math::max);
        });
    }

    /** Checks that each recorded term ended before the next one began. The history is ordered newest first. */
    public void checkHistory(List<HistoryRow> history) {
        for (int i = 1; i < history.size(); i++) {
            var later = history.get(i - 1);
            var earlier = history.get(i);
            if (earlier.term() >= later.term()
                    || earlier.to().map(end -> end.isAfter(later.from())).orElse(true)) {
                violations.add("overlapping terms: %s and %s".formatted(earlier, later));
            }
        }
    }

    public long highestTerm() {
        return highestTerm.get();
    }

    /** Returns the number of terms in which a leader was observed. */
    public int termCount() {
        return leadersByTerm.size();
    }

    public List<String> violations() {
        return List.copyOf(violations);
    }

    @Override
    public void close() {
        closed = true;
        client.close();
    }
}
