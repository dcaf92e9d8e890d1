package io.incumbent.client;

/**
 * A term for unit tests, which needs no instance. Until it is closed, {@link Term#current()} returns it on this thread,
 * and {@code @LeaderOnly} methods run when this thread calls them. Its transactions commit without a fence.
 *
 * <pre>{@code
 * try (var test = TestTerm.open(7)) {
 *     invoices.send();
 * }
 * }</pre>
 */
public final class TestTerm implements AutoCloseable {

    private final Term term;
    private final Runnable unbind;

    private TestTerm(Term term) {
        this.term = term;
        this.unbind = ThreadBinding.TERM.bind(term);
    }

    /** Opens an active term of the group {@code default}. Close it on the same thread. */
    public static TestTerm open(long number) {
        return new TestTerm(Term.simulated(number));
    }

    public Term term() {
        return term;
    }

    /** Makes the term inactive, as a handover does. Any thread may call this. */
    public void stop() {
        term.signalStop(StopCause.REQUESTED);
    }

    @Override
    public void close() {
        stop();
        unbind.run();
    }
}
