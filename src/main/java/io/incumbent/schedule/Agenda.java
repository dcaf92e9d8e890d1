package io.incumbent.schedule;

import io.incumbent.platform.time.Deadline;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * When the leader must next look at each task. It only determines when a transaction begins, so a wrong estimate of
 * PostgreSQL's clock can delay a run, but never start one early or twice.
 */
final class Agenda {

    private static final class Entry {
        final Task task;

        /** When this instance loaded the task, on the monotonic clock. */
        final long loadedAt;

        Instant due = Instant.EPOCH;
        boolean isRegistered;

        Entry(Task task, long loadedAt) {
            this.task = task;
            this.loadedAt = loadedAt;
        }
    }

    private Map<String, Entry> entries = Map.of();
    private Instant databaseTime = Instant.EPOCH;
    private long databaseTimeReadAt;

    /** Replaces the tasks. New and changed ones are due immediately. */
    void setTasks(List<Task> own, List<Task> ofOtherHosts, long now) {
        var updated = new HashMap<String, Entry>();
        Stream.concat(ofOtherHosts.stream(), own.stream()).forEach(task -> {
            var known = entries.get(task.name());
            updated.put(task.name(), known != null && known.task.equals(task) ? known : new Entry(task, now));
        });
        entries = updated;
    }

    /** @param readAt a time on the monotonic clock, after the reading has arrived */
    void setClock(Instant reading, long readAt) {
        if (reading.isBefore(databaseTime)) {
            makeAllDue(); // The clock was set back.
        }
        databaseTime = reading;
        databaseTimeReadAt = readAt;
    }

    void makeAllDue() {
        entries.values().forEach(entry -> entry.due = Instant.EPOCH);
    }

    void makeDue(Set<String> names) {
        names.forEach(name -> setDue(name, Instant.EPOCH));
    }

    void setDue(String name, Instant due) {
        var entry = entries.get(name);
        if (entry != null) {
            entry.due = due;
        }
    }

    /** Returns the tasks that are due by a time on the monotonic clock, those that have waited longest first. */
    List<Task> dueBy(long time) {
        var limit = toDatabaseTime(time);
        return entries.values().stream()
                .filter(entry -> !entry.due.isAfter(limit) || entry.due.equals(Instant.EPOCH))
                .sorted(Comparator.comparing(entry -> entry.due))
                .map(entry -> entry.task)
                .toList();
    }

    Optional<Deadline> next(long now) {
        return entries.values().stream()
                .map(entry -> entry.due)
                .min(Comparator.naturalOrder())
                .map(due -> due.equals(Instant.EPOCH)
                        ? new Deadline(now)
                        : Deadline.after(Duration.between(databaseTime, due), databaseTimeReadAt));
    }

    /** Returns how long ago the task was loaded, or zero if it has ever been registered. */
    Duration registrationDelay(Task task, long now) {
        var entry = entries.get(task.name());
        return entry == null || entry.isRegistered ? Duration.ZERO : Duration.ofNanos(now - entry.loadedAt);
    }

    void markRegistered() {
        entries.values().forEach(entry -> entry.isRegistered = true);
    }

    Instant loadedAt(Task task) {
        var entry = entries.get(task.name());
        return entry == null ? databaseTime : toDatabaseTime(entry.loadedAt);
    }

    private Instant toDatabaseTime(long time) {
        return databaseTime.plusNanos(time - databaseTimeReadAt);
    }
}
