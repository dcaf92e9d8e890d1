package io.incumbent.client;

import io.incumbent.client.MethodStatistics.Outcome;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;

/** What health checks and metrics report about an application's session. This class is for framework modules. */
public final class SessionStatistics {

    private final Session session;
    private final Map<String, MethodStatistics> methods = new TreeMap<>();
    private final List<Consumer<MethodStatistics>> subscribers = new ArrayList<>();

    SessionStatistics(Session session) {
        this.session = session;
    }

    /** Returns the details of the health check. Each value is a Boolean or a Long. */
    public synchronized Map<String, Object> details() {
        var details = new LinkedHashMap<String, Object>();
        var term = session.currentTerm();
        details.put("attached", session.isAttached());
        details.put("active", term.isPresent());
        term.ifPresent(it -> details.put("term", it.number()));
        methods.forEach((name, method) -> {
            details.put(name + ".runs", method.count(Outcome.RUN));
            details.put(
                    name + ".skips", method.count(Outcome.SKIPPED_INACTIVE) + method.count(Outcome.SKIPPED_OVERLAP));
        });
        return details;
    }

    synchronized MethodStatistics ofMethod(String name) {
        return methods.computeIfAbsent(name, key -> {
            var method = new MethodStatistics(name);
            subscribers.forEach(subscriber -> subscriber.accept(method));
            return method;
        });
    }

    /** Passes each method to the subscriber, including the methods that are registered later. */
    synchronized void subscribe(Consumer<MethodStatistics> subscriber) {
        subscribers.add(subscriber);
        methods.values().forEach(subscriber);
    }
}
