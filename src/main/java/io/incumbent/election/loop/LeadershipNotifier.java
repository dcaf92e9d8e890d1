package io.incumbent.election.loop;

import io.incumbent.election.Leadership;
import io.incumbent.election.LeadershipEvents;
import io.incumbent.election.protocol.Event;
import io.incumbent.election.protocol.Role;
import io.incumbent.election.protocol.Role.KnownLeader;
import io.incumbent.election.protocol.Step;
import io.incumbent.platform.time.Deadline;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;

/**
 * Notifies subscribers that {@link Leadership#state} may have changed. Subscribers are called after each election step,
 * when this leader's validity period expires, and when another leader's lease is due to expire. It also holds the
 * work in progress that the release of a term must wait for.
 */
public final class LeadershipNotifier implements LeadershipEvents, TransitionListener {

    private final List<Runnable> listeners = new CopyOnWriteArrayList<>();
    private volatile Supplier<CompletionStage<?>> workInProgress = () -> CompletableFuture.completedStage(null);

    @Override
    public void subscribe(Runnable listener) {
        listeners.add(listener);
    }

    @Override
    public void delayReleaseUntil(Supplier<CompletionStage<?>> work) {
        workInProgress = work;
    }

    public CompletionStage<?> workInProgress() {
        return workInProgress.get();
    }

    @Override
    public void onJoined() {
        notifyListeners();
    }

    @Override
    public Optional<Deadline> wakeAt(Role role, long now) {
        var expiresAt = role instanceof Role.Leader leader
                ? Optional.of(leader.trustedUntil())
                : role.leader().map(KnownLeader::until);
        return expiresAt.filter(deadline -> !deadline.hasPassed(now));
    }

    @Override
    public void onTransition(Role before, Event event, Step step, long now) {
        notifyListeners();
    }

    public void notifyListeners() {
        listeners.forEach(Runnable::run);
    }
}
