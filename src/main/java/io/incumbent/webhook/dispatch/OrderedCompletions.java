package io.incumbent.webhook.dispatch;

import static java.util.stream.Collectors.toMap;

import io.incumbent.webhook.dispatch.queue.Completions;
import io.incumbent.webhook.dispatch.queue.Outcome.Completed;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.function.Consumer;

/**
 * Holds successful deliveries of ordered signals until the next claim statement, which records them in its own
 * transaction to save a commit (see {@link Completions}). If no claim follows, they go to the {@link OutcomeReporter}.
 */
final class OrderedCompletions {

    private final Queue<Entry> waiting = new ArrayDeque<>();
    private final OutcomeReporter reporter;
    private final Consumer<DeliveryTask> onRecorded;

    private record Entry(DeliveryTask task, Completed outcome) {}

    /** The completions that one claim has taken. The claim must call {@link #end}, whatever its result is. */
    final class Batch {

        private final List<Entry> entries;
        private final Completions completions;

        private Batch(List<Entry> entries) {
            this.entries = entries;
            this.completions = new Completions(
                    entries.stream().collect(toMap(entry -> entry.task().handle(), Entry::outcome, (_, last) -> last)));
        }

        Completions completions() {
            return completions;
        }

        void end() {
            if (completions.areRecorded()) {
                entries.forEach(entry -> onRecorded.accept(entry.task()));
            } else {
                report(entries);
            }
        }
    }

    /** @param onRecorded called for each task whose outcome a claim has recorded */
    OrderedCompletions(OutcomeReporter reporter, Consumer<DeliveryTask> onRecorded) {
        this.reporter = reporter;
        this.onRecorded = onRecorded;
    }

    synchronized void add(DeliveryTask task, Completed outcome) {
        waiting.add(new Entry(task, outcome));
    }

    Batch takeForClaim() {
        return new Batch(take(OutcomeReporter.MAX_BATCH_SIZE));
    }

    /** Passes all waiting completions to the reporter, because no claim is about to take them. */
    void reportWithoutClaim() {
        report(take(Integer.MAX_VALUE));
    }

    private synchronized List<Entry> take(int max) {
        var entries = new ArrayList<Entry>();
        while (entries.size() < max && !waiting.isEmpty()) {
            entries.add(waiting.remove());
        }
        return entries;
    }

    private void report(List<Entry> entries) {
        entries.forEach(entry -> reporter.add(entry.task(), entry.outcome()));
    }
}
