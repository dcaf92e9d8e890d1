package io.incumbent.election;

import io.incumbent.election.LeadershipState.Application;
import io.incumbent.election.LeadershipState.PublicRole;
import io.incumbent.election.LeadershipState.Stores;
import io.incumbent.election.LeadershipState.WaitingFor;
import io.incumbent.election.loop.LeadershipNotifier;
import io.incumbent.platform.logging.OutageLog;
import jakarta.enterprise.inject.Alternative;
import jakarta.inject.Singleton;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;

/** An in-memory {@link Leadership} whose state is set by the test. */
@Alternative
@Singleton
public class TestLeadership implements Leadership {

    public static final String SELF = "web-0-1c9e04ab";
    public static final Instant SINCE = Instant.parse("2026-01-02T03:04:05.678901Z");

    private static final WaitingFor WAITING = new WaitingFor(
            "record", "a store's record lasts longer than its ttl", SINCE, Optional.of(SINCE.plusSeconds(10)));
    private static final Stores REACHABLE_STORES = new Stores(Optional.of(status(true)), Optional.of(status(true)));
    private static final Stores UNREACHABLE_STORES = new Stores(Optional.of(status(false)), Optional.empty());

    private final AtomicInteger readCount = new AtomicInteger();
    private final LeadershipNotifier notifier;
    private volatile LeadershipState state = stateWithoutLeader(PublicRole.FOLLOWER);
    private volatile boolean readyAsSuccessor;

    public TestLeadership(LeadershipNotifier notifier) {
        this.notifier = notifier;
    }

    public void becomeLeader(long term) {
        setState(new LeadershipState(
                "default",
                SELF,
                PublicRole.LEADER,
                Optional.of(new Term(term)),
                Duration.ofNanos(8_412_999_999L),
                Optional.of(leaderRecord(SELF, "web-0", term)),
                4,
                Optional.empty(),
                REACHABLE_STORES,
                Optional.empty(),
                false,
                true,
                Optional.empty(),
                Duration.ofMillis(10_500),
                false,
                false));
    }

    public void becomeStandby(String leader, String hostname, long term) {
        setState(new LeadershipState(
                "default",
                SELF,
                PublicRole.FOLLOWER,
                Optional.empty(),
                Duration.ZERO,
                Optional.of(leaderRecord(leader, hostname, term)),
                4,
                Optional.empty(),
                REACHABLE_STORES,
                Optional.empty(),
                false,
                true,
                Optional.empty(),
                Duration.ofMillis(10_500),
                false,
                false));
    }

    /** Switches to the given role, with no known leader. */
    public void setRole(PublicRole role) {
        setState(stateWithoutLeader(role));
    }

    /** Marks the application as unhealthy without changing the role. */
    public void markApplicationUnhealthy() {
        var previous = state;
        setState(new LeadershipState(
                previous.group(),
                previous.instance(),
                previous.role(),
                previous.term(),
                previous.trustedFor(),
                previous.leader(),
                previous.revision() + 1,
                previous.waitingFor(),
                previous.stores(),
                Optional.of(new Application(false, "503", SINCE)),
                previous.detached(),
                previous.allowedByOperator(),
                previous.pause(),
                previous.worstCaseFailover(),
                false,
                false));
    }

    private void setState(LeadershipState next) {
        state = next;
        notifier.notifyListeners();
    }

    /** Sets whether the leader is about to hand over to this instance. */
    public void setReadyAsSuccessor(boolean ready) {
        readyAsSuccessor = ready;
    }

    /** Returns how many times the term or state was read since the last call, and resets the count. */
    public int getAndResetReadCount() {
        return readCount.getAndSet(0);
    }

    @Override
    public Optional<Term> term() {
        readCount.incrementAndGet();
        return state.term();
    }

    @Override
    public LeadershipState state() {
        readCount.incrementAndGet();
        return state;
    }

    @Override
    public boolean isHandingOver() {
        return false;
    }

    @Override
    public boolean reportReadyAsSuccessor() {
        return readyAsSuccessor;
    }

    @Override
    public CompletionStage<Boolean> confirm(Term term) {
        throw new UnsupportedOperationException("this test double does not confirm terms");
    }

    @Override
    public <T> FencedResult<T> runFenced(FencedWork<T> work) {
        throw new UnsupportedOperationException("this test double does not support fenced writes");
    }

    private static LeadershipState stateWithoutLeader(PublicRole role) {
        return new LeadershipState(
                "default",
                SELF,
                role,
                Optional.empty(),
                Duration.ZERO,
                Optional.empty(),
                5,
                Optional.of(WAITING),
                UNREACHABLE_STORES,
                Optional.empty(),
                false,
                true,
                Optional.empty(),
                Duration.ofMillis(10_500),
                false,
                false);
    }

    private static LeaderRecord leaderRecord(String instance, String hostname, long term) {
        return new LeaderRecord(new Bid(instance, 1), new Term(term), hostname, SINCE);
    }

    private static OutageLog.Status status(boolean reachable) {
        return new OutageLog.Status(
                reachable,
                SINCE,
                reachable ? Optional.empty() : Optional.of("timeout"),
                reachable ? Optional.empty() : Optional.of(new OutageLog.LastError("timeout", SINCE)));
    }
}
