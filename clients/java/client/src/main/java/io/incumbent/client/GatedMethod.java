package io.incumbent.client;

import io.incumbent.client.LeaderGate.Task;
import io.incumbent.client.MethodStatistics.Outcome;
import java.lang.System.Logger.Level;
import java.lang.reflect.Method;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;

/** Applies the attributes of {@code @LeaderOnly} to the calls of one method. This class is for framework modules. */
public final class GatedMethod {

    /** The attributes of {@code @LeaderOnly}. */
    public record Options(boolean fenced, boolean runOnElection, boolean concurrent) {}

    private final LeaderGate gate;
    private final Method method;
    private final Options options;
    private final MethodStatistics statistics;
    private final Optional<OverlapGuard> guard;
    private final AtomicBoolean hasReturned = new AtomicBoolean();

    /**
     * Validates the method, and logs an error if it is a message listener.
     *
     * @param type the class of the bean, which may have inherited the method
     * @throws IllegalStateException if the method cannot be used with these options
     */
    public GatedMethod(LeaderGate gate, Class<?> type, Method method, Options options) {
        LeaderOnlyMethods.validate(method, options, gate.transactions().isPresent());
        this.gate = gate;
        this.method = method;
        this.options = options;
        this.statistics = gate.statistics().ofMethod(type.getName() + "." + method.getName());
        var triggers = MethodTriggers.of(type, method);
        boolean scheduled = options.runOnElection() || triggers.isScheduled();
        // Skipping any other method would lose an argument or a result.
        boolean couldBeJob = method.getParameterCount() == 0 && method.getReturnType() == void.class;
        this.guard = !options.concurrent() && (scheduled || couldBeJob)
                ? Optional.of(new OverlapGuard(scheduled))
                : Optional.empty();
        if (triggers.isMessageListener()) {
            Log.log(
                    Level.ERROR,
                    "@LeaderOnly on the message listener " + statistics.name() + " loses messages, because a standby"
                            + " skips and acknowledges them. Remove the annotation, and start and stop the listener on"
                            + " TermStarted and TermStopping. See the recipe \"Message listeners\" in the README of"
                            + " the Java client.");
        }
    }

    public Options options() {
        return options;
    }

    /**
     * Runs or skips a call.
     *
     * @param bean identifies the bean, because the same method of two beans is two jobs
     * @return the value to return from the method, where empty stands for null
     */
    public <E extends Throwable> Optional<Object> call(Object bean, Task<Optional<Object>, E> body) throws E {
        if (ThreadBinding.TERM.get().isEmpty()) { // Otherwise, this is a step of another job.
            guard.ifPresent(OverlapGuard::inspectCaller);
        }
        return gate.admit(statistics, () -> guard.isPresent() ? runUnlessRunning(bean, body) : run(body))
                .or(() -> LeaderOnlyMethods.skippedResult(method));
    }

    private <E extends Throwable> Optional<Object> runUnlessRunning(Object bean, Task<Optional<Object>, E> body)
            throws E {
        if (!guard.orElseThrow().enter(bean)) {
            statistics.add(Outcome.SKIPPED_OVERLAP);
            return Optional.empty();
        }
        try {
            return run(body);
        } finally {
            guard.orElseThrow().exit(bean);
        }
    }

    private <E extends Throwable> Optional<Object> run(Task<Optional<Object>, E> body) throws E {
        statistics.add(Outcome.RUN);
        if (!options.fenced()) {
            return body.run();
        }
        var grant = Term.current().grant();
        var fence = Fence.current().orElseGet(() -> new Fence(grant, grant.schema()));
        long earlierUses = fence.uses();
        var result =
                gate.transactions().orElseThrow().runFencedMethod(fence, () -> ThreadBinding.FENCE.run(fence, body));
        if (!hasReturned.getAndSet(true) && fence.uses() == earlierUses) {
            Log.log(
                    Level.WARNING,
                    statistics.name() + " has fenced = true, but its first run had no transaction. Writes in"
                            + " autocommit mode or on other threads are not fenced. If the method makes such writes,"
                            + " use @Transactional or Term.fenced.");
        }
        return result;
    }
}
