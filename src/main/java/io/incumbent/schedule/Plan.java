package io.incumbent.schedule;

import io.incumbent.schedule.Progress.DueRun;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;

/**
 * What one transaction records for a task.
 *
 * @param decisions oldest first
 * @param firedUntil the new value of {@link Progress#firedUntil}
 * @param isComplete whether it handles every run that is due
 */
record Plan(Task task, List<Decision> decisions, Instant firedUntil, boolean isComplete) {

    enum Verdict {
        START,
        SKIPPED,
        MISSED
    }

    /** @param cause why the run does not start, or an empty string */
    record Decision(DueRun run, Verdict verdict, String cause) {}

    List<Decision> with(Verdict verdict) {
        return decisions.stream().filter(it -> it.verdict() == verdict).toList();
    }

    /** Returns a plan that skips the runs which this one would start. */
    Plan skipping(String cause) {
        return skippingAllBut(List.of(), cause);
    }

    /** Returns a plan that starts no more runs than the task allows. */
    Plan limited() {
        var starts = with(Verdict.START);
        if (task.exclusive() && starts.size() > 1) {
            // A manual run must not replace a scheduled one.
            var chosen = starts.stream()
                    .max(Comparator.comparing((Decision it) -> !it.run().manual())
                            .thenComparing(it -> it.run().dueAt()));
            boolean hasManualRun = starts.stream().anyMatch(it -> it.run().manual());
            return skippingAllBut(
                    chosen.stream().toList(),
                    hasManualRun ? "another run of the job started instead" : "a more recent run is also due");
        }
        if (starts.size() > task.maxStarts()) {
            var last = starts.get(task.maxStarts() - 1);
            var handled = decisions.subList(0, decisions.indexOf(last) + 1);
            return new Plan(task, handled, last.run().dueAt(), /* isComplete= */ false);
        }
        return this;
    }

    private Plan skippingAllBut(List<Decision> kept, String cause) {
        var changed = decisions.stream()
                .map(it -> it.verdict() == Verdict.START && !kept.contains(it)
                        ? new Decision(it.run(), Verdict.SKIPPED, cause)
                        : it)
                .toList();
        return new Plan(task, changed, firedUntil, isComplete);
    }
}
