package io.incumbent.client;

import io.incumbent.client.LeaderGate.Task;
import java.sql.SQLException;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** Counts the consecutive exceptions of one method within a term, and fails that term at the limit. */
final class FailureStreak {

    private final String method;
    private final int limit;

    /** An exception that passes through recursive calls counts once. */
    private final Set<Thread> callers = ConcurrentHashMap.newKeySet();

    private Optional<Term> countedTerm = Optional.empty();
    private int count;

    /** A limit of zero turns the counting off. */
    FailureStreak(String method, int limit) {
        this.method = method;
        this.limit = limit;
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
            if (!isCausedByStaleTerm(e) && countAndCheckLimit(term)) {
                term.fail(new IllegalStateException(method + " has reached its limit of failAfter = " + limit, e));
            }
            throw e;
        } finally {
            callers.remove(Thread.currentThread());
        }
    }

    private synchronized void reset(Term term) {
        if (term.isActive()) {
            count = 0;
        }
    }

    /** After the stop has been signaled, an exception may be the result of the stop, such as an interrupt. */
    private synchronized boolean countAndCheckLimit(Term term) {
        if (!term.isActive()) {
            return false;
        }
        count = countedTerm.equals(Optional.of(term)) ? count + 1 : 1;
        countedTerm = Optional.of(term);
        return count == limit;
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
