package io.incumbent.election.work;

import io.incumbent.election.Term;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The recurring tasks of this instance's sessions, such as scheduled methods, and the latest result of each. The status
 * reports a task that the leader has if its result from the highest term on any instance is a failure. A result
 * therefore outlasts its session and its term, and a task that a deployment has removed stops counting.
 *
 * <p>This class is thread-safe.
 */
public final class TaskResults {

    /** Further tasks are ignored, so that a faulty client cannot inflate the instance's row. */
    static final int MAX_TASKS = 1000;

    /**
     * @param declared whether an open session has the task
     * @param term the term of the result, or {@link Term#NONE} if there is none
     */
    public record Task(String name, boolean declared, Term term, boolean failing) {}

    /** @param version increases with each change, so that a late write cannot replace a newer one */
    public record Snapshot(long version, List<Task> tasks) {}

    private record Result(Term term, boolean failing) {
        static final Result NONE = new Result(Term.NONE, false);
    }

    private final Runnable onChange;
    private final SortedMap<String, Result> results = new TreeMap<>();
    private final Map<Long, Set<String>> namesBySession = new HashMap<>();
    private long version;

    TaskResults(Runnable onChange) {
        this.onChange = onChange;
    }

    public void declare(long session, String name) {
        report(session, name, Term.NONE, /* failing= */ false);
    }

    /** Declares the task, and records its result unless the term is {@link Term#NONE}. */
    public void report(long session, String name, Term term, boolean failing) {
        if (record(session, name, new Result(term, failing))) {
            onChange.run();
        }
    }

    private synchronized boolean record(long session, String name, Result result) {
        if (results.size() >= MAX_TASKS && !results.containsKey(name)) {
            results.keySet().removeIf(other -> !isDeclared(other));
            if (results.size() >= MAX_TASKS) {
                return false;
            }
        }
        boolean changed =
                namesBySession.computeIfAbsent(session, _ -> new HashSet<>()).add(name);
        results.putIfAbsent(name, Result.NONE);
        if (!result.term().equals(Term.NONE)) {
            changed |= !result.equals(results.put(name, result));
        }
        version += changed ? 1 : 0;
        return changed;
    }

    public void onSessionClosed(long session) {
        synchronized (this) {
            if (namesBySession.remove(session) == null) {
                return;
            }
            version++;
        }
        onChange.run();
    }

    public synchronized Snapshot snapshot() {
        var tasks = results.entrySet().stream()
                .map(it -> new Task(
                        it.getKey(),
                        isDeclared(it.getKey()),
                        it.getValue().term(),
                        it.getValue().failing()))
                .toList();
        return new Snapshot(version, tasks);
    }

    private boolean isDeclared(String name) {
        return namesBySession.values().stream().anyMatch(names -> names.contains(name));
    }
}
