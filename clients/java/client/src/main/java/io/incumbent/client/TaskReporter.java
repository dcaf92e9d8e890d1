package io.incumbent.client;

import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/** Sends the TASK requests of one connection. Only the connection's private thread uses this class. */
final class TaskReporter {

    private static final int MAX_NAME_LENGTH = 100;

    /** @param term the term of a result, or empty for a declaration */
    private record Report(Optional<Term> term, String suffix) {
        static final Report DECLARATION = new Report(Optional.empty(), "");
    }

    private final ScheduledTasks tasks;
    private final LineChannel channel;
    private final Map<String, Report> sent = new HashMap<>();
    private boolean enabled;
    private boolean awaitingResponse;

    TaskReporter(ScheduledTasks tasks, LineChannel channel) {
        this.tasks = tasks;
        this.channel = channel;
    }

    void onAttached(Message response) {
        enabled = response.hasField(4, "tasks");
    }

    /**
     * Sends the next report that the instance lacks, and returns whether there was one.
     *
     * @param work the latest work on this connection. The instance attributes a result to its term.
     */
    boolean sendNext(Optional<Work> work) throws IOException {
        if (!enabled) {
            return false;
        }
        for (var task : tasks.snapshot().entrySet()) {
            var previous = Optional.ofNullable(sent.get(task.getKey()));
            var report = task.getValue()
                    .filter(result -> work.map(Work::term).equals(Optional.of(result.term())))
                    .map(result -> new Report(Optional.of(result.term()), result.failing() ? " failing" : " ok"))
                    .or(() -> previous)
                    .orElse(Report.DECLARATION);
            if (!previous.equals(Optional.of(report))) {
                sent.put(task.getKey(), report);
                awaitingResponse = true;
                channel.write("TASK " + encode(task.getKey()) + report.suffix());
                return true;
            }
        }
        return false;
    }

    /** Returns false if the response belongs to another request. */
    boolean consume(Message response) throws IOException {
        if (!awaitingResponse) {
            return false;
        }
        awaitingResponse = false;
        if (!response.is("OK")) {
            throw response.unexpected();
        }
        return true;
    }

    /** A name that does not fit the protocol ends in a hash, so that it stays distinct. */
    private static String encode(String name) {
        var plain = name.replaceAll("[^A-Za-z0-9_.$]", "_");
        if (plain.equals(name) && name.length() <= MAX_NAME_LENGTH) {
            return name;
        }
        var hashed = plain + "-" + Integer.toHexString(name.hashCode());
        return hashed.substring(Math.max(0, hashed.length() - MAX_NAME_LENGTH));
    }
}
