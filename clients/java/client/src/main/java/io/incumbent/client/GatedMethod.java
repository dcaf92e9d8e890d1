package io.incumbent.client;

import io.incumbent.client.LeaderGate.Task;
import io.incumbent.client.MethodStatistics.Outcome;
import java.lang.System.Logger.Level;
import java.lang.reflect.Method;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;

/** Applies the attributes of {@code @LeaderOnly} to the calls of one method. This class is for framework modules. */
public final class GatedMethod {

    /** The attributes of {@code @LeaderOnly}. */
    public record Options(boolean fenced, boolean runOnElection, boolean concurrent, int failAfter) {

        /** The value of {@code failAfter} if the annotation does not set it. */
        public static final int UNSET = Integer.MIN_VALUE;

        public Options(boolean fenced, boolean runOnElection, boolean concurrent) {
            this(fenced, runOnElection, concurrent, UNSET);
        }
    }

    private final LeaderGate gate;
    private final Method method;
    private final Options options;
    private final MethodStatistics statistics;
    private final Optional<OverlapGuard> guard;
    private final boolean isReported;
    private final FailureStreak failures;
    private final AtomicBoolean hasReturned = new AtomicBoolean();

    /**
     * Validates the method.
     *
     * @param type the class of the bean, which may have inherited the method
     * @throws IllegalStateException if the method cannot be used with these options
     */
    public GatedMethod(LeaderGate gate, Class<?> type, Method method, Options options) {
        LeaderOnlyMethods.validate(type, method, options, gate.transactions().isPresent());
        this.gate = gate;
        this.method = method;
        this.options = options;
        this.statistics = gate.statistics().ofMethod(type.getName() + "." + method.getName());
        var triggers = MethodTriggers.of(type, method);
        this.isReported = triggers.isScheduled() && options.failAfter() == Options.UNSET;
        this.failures = isReported
                ? FailureStreak.reportingTo(gate.session().tasks(), statistics.name())
                : FailureStreak.failingAfter(statistics.name(), Math.max(0, options.failAfter()));
        boolean scheduled = options.runOnElection() || triggers.isScheduled();
        this.guard = scheduled && !options.concurrent() ? Optional.of(new OverlapGuard()) : Optional.empty();
    }

    public Options options() {
        return options;
    }

    /**
     * Tells the instance that this process runs the method on a schedule, so that its failures on other replicas keep
     * counting. Call this before the gate attaches.
     */
    public void declareSchedule(BooleanSupplier switchedOff) {
        if (isReported && !switchedOff.getAsBoolean()) {
            gate.session().tasks().declare(statistics.name());
        }
    }

    /**
     * Makes the call whenever this process becomes active, unless the method's schedule is switched off at that time.
     *
     * @param name identifies the call, and replaces an earlier one of that name
     */
    public void callOnElection(String name, BooleanSupplier switchedOff, Task<?, ?> call) {
        gate.callOnElection(name, () -> {
            if (switchedOff.getAsBoolean()) {
                Log.log(Level.INFO, "Skipped " + name + " after the election, because its schedule is switched off");
                return Optional.empty();
            }
            return Optional.ofNullable(call.run());
        });
    }

    /**
     * Runs or skips a call.
     *
     * @param bean identifies the bean, because the same method of two beans is two jobs
     * @return the value to return from the method, where empty stands for null
     */
    public <E extends Throwable> Optional<Object> call(Object bean, Task<Optional<Object>, E> body) throws E {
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
        return failures.run(() -> options.fenced() ? runFenced(body) : body.run());
    }

    private <E extends Throwable> Optional<Object> runFenced(Task<Optional<Object>, E> body) throws E {
        var grant = Term.current().grant();
        var fence = Fence.current().orElseGet(() -> new Fence(grant, grant.schema()));
        long earlierUses = fence.uses();
        var result =
                gate.transactions().orElseThrow().runFencedMethod(fence, () -> ThreadBinding.FENCE.run(fence, body));
        if (!hasReturned.getAndSet(true) && fence.uses() == earlierUses) {
            Log.log(
                    Level.WARNING,
                    statistics.name() + " has fenced = true, but its first run had no read-write transaction. Writes"
                            + " in autocommit mode or on other threads are not fenced. If the method makes such writes,"
                            + " use @Transactional or Term.fenced.");
        }
        return result;
    }
}
