package io.incumbent.client;

import io.incumbent.client.LeaderGate.Task;
import java.sql.SQLException;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/** Counts the consecutive exceptions of one method within a term, and acts at the limit. */
final class FailureStreak {

    private final int limit;
    private final Consumer<Term> onSuccess;
    private final BiConsumer<Term, Throwable> onLimit;

    /** An exception that passes through recursive calls counts once. */
    private final Set<Thread> callers = ConcurrentHashMap.newKeySet();

    private Optional<Term> countedTerm = Optional.empty();
    private int count;

    private FailureStreak(int limit, Consumer<Term> onSuccess, BiConsumer<Term, Throwable> onLimit) {
        this.limit = limit;
        this.onSuccess = onSuccess;
        this.onLimit = onLimit;
    }

    /** Returns a streak that fails the term at the limit. A limit of zero turns the counting off. */
    static FailureStreak failingAfter(String method, int limit) {
        var message = method + " has reached its limit of failAfter = " + limit;
        return new FailureStreak(limit, _ -> {}, (term, cause) -> term.fail(new IllegalStateException(message, cause)));
    }

    /** Returns the streak of a scheduled method without {@code failAfter}. */
    static FailureStreak reportingTo(ScheduledTasks tasks, String method) {
        return new FailureStreak(
                ScheduledTasks.LIMIT,
                term -> tasks.onSuccess(method, term),
                (term, cause) -> tasks.onLimit(method, term, cause));
    }

    /** Runs a call under the current term. Its exception is always rethrown. */
    <T, E extends Throwable> T run(Task<T, E> call) throws E {
        if (limit == 0 || !callers.add(Thread.currentThread())) {
            return call.run();
        }
        var term = Term.current();
        try {
            var result = call.run();
            reset(term);
            return result;
        } catch (Throwable e) {
            if (!isCausedByStaleTerm(e)) {
                count(term, e);
            }
            throw e;
        } finally {
            callers.remove(Thread.currentThread());
        }
    }

    /** After the stop has been signaled, the method may have returned early. */
    private synchronized void reset(Term term) {
        if (term.isActive()) {
            count = 0;
            onSuccess.accept(term);
        }
    }

    /** After the stop has been signaled, an exception may be the result of the stop, such as an interrupt. */
    private synchronized void count(Term term, Throwable failure) {
        if (!term.isActive()) {
            return;
        }
        count = countedTerm.equals(Optional.of(term)) ? count + 1 : 1;
        countedTerm = Optional.of(term);
        if (count == limit) {
            onLimit.accept(term, failure);
        }
    }

    /** The fence can reject a term before the session is told to stop, and briefly after a PostgreSQL outage. */
    static boolean isCausedByStaleTerm(Throwable failure) {
        Set<Throwable> seen = Collections.newSetFromMap(new IdentityHashMap<>());
        for (var cause = failure; cause != null && seen.add(cause); cause = cause.getCause()) {
            if (cause instanceof SQLException sql && StaleTermException.SQL_STATE.equals(sql.getSQLState())) {
                return true;
            }
        }
        return false;
    }
}
