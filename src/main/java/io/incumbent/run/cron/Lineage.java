package io.incumbent.run.cron;

import io.incumbent.run.crontab.CronJob;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The earlier names of each job. Editing a line without a name replaces its job with a new one, whose runs must still
 * not overlap a run of the old one.
 */
record Lineage(Map<String, Set<String>> earlierNames) {

    static final Lineage NONE = new Lineage(Map.of());

    /** @param running the names of the jobs that are running, because no others need to be remembered */
    Lineage afterReload(List<CronJob> before, List<CronJob> after, Set<String> running) {
        var oldNames = namesOf(before);
        var newNames = namesOf(after);
        var removed = before.stream()
                .filter(job -> !newNames.contains(job.name()) && overlaps(job.name(), running))
                .toList();
        var updated = new HashMap<String, Set<String>>();
        for (var job : after) {
            var names = new HashSet<>(of(job.name()));
            for (var old : oldNames.contains(job.name()) ? List.<CronJob>of() : removed) {
                if (isEditOf(old, job)) {
                    names.add(old.name());
                    names.addAll(of(old.name()));
                }
            }
            names.retainAll(running);
            updated.put(job.name(), names);
        }
        return new Lineage(updated);
    }

    /** Returns whether a run of the job would overlap one of the jobs that are running. */
    boolean overlaps(String job, Set<String> running) {
        return running.contains(job) || of(job).stream().anyMatch(running::contains);
    }

    private Set<String> of(String job) {
        return earlierNames.getOrDefault(job, Set.of());
    }

    /** An edit keeps either the command, or the schedule and the program. */
    private static boolean isEditOf(CronJob old, CronJob job) {
        return old.user().equals(job.user())
                && (old.command().equals(job.command())
                        || (old.schedule().equals(job.schedule())
                                && old.program().equals(job.program())));
    }

    static Set<String> namesOf(List<CronJob> jobs) {
        return jobs.stream().map(CronJob::name).collect(Collectors.toSet());
    }
}
