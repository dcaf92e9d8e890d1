package io.incumbent.election.wiring;

import io.incumbent.election.loop.TransitionListener;
import io.incumbent.election.protocol.Event;
import io.incumbent.election.protocol.Role;
import io.incumbent.election.protocol.Step;
import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/** Records the steps of one instance's election. A test can wait for a step without missing a short-lived role. */
public final class Transitions implements TransitionListener {

    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    /** One step. A tick that changes nothing is not recorded. */
    public record Transition(Role before, Event event, Role after) {}

    private final BlockingQueue<Transition> pending = new LinkedBlockingQueue<>();

    @Override
    @SuppressWarnings("ReferenceEquality") // The comparison by identity is intended.
    public void onTransition(Role before, Event event, Step step, long now) {
        if (!(event instanceof Event.Tick) || step.role() != before) {
            pending.add(new Transition(before, event, step.role()));
        }
    }

    /** Consumes steps until the instance changes to the given role, and returns that role. */
    public <R extends Role> R awaitRole(Class<R> role) throws InterruptedException {
        var change = await(
                "the role is " + role.getSimpleName(),
                step -> role.isInstance(step.after()) && !role.isInstance(step.before()));
        return role.cast(change.after());
    }

    /** Consumes steps until one matches, and returns it. */
    public Transition await(String description, Predicate<Transition> condition) throws InterruptedException {
        long deadline = System.nanoTime() + TIMEOUT.toNanos();
        while (true) {
            var next = pending.poll(deadline - System.nanoTime(), TimeUnit.NANOSECONDS);
            if (next == null) {
                throw new AssertionError("timed out waiting until " + description);
            }
            if (condition.test(next)) {
                return next;
            }
        }
    }
}
