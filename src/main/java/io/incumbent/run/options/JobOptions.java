package io.incumbent.run.options;

import io.incumbent.platform.logging.DurationText;
import io.incumbent.platform.time.Recurrence;
import io.incumbent.run.lifecycle.DuplicateRule;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/**
 * The options of {@code incumbent run --once}.
 *
 * @param window invocations that begin within this time of each other count as the same run. If it is empty,
 *     the schedule decides.
 * @param timeout how long the job may run, or empty for no limit
 * @param startDeadline how long the invocation tries to start the job, or empty for the default
 * @param expectEvery how often the job should succeed. Zero removes the recorded value, and empty keeps it.
 * @param stdin whether the job inherits standard input
 * @param force whether to start the job regardless of the runs that have ended
 * @param kubernetesJob the Job that identifies the run, or empty if the time of the invocation does
 */
public record JobOptions(
        Optional<Duration> window,
        Optional<Duration> timeout,
        Optional<Duration> startDeadline,
        Optional<Recurrence> expectEvery,
        boolean stdin,
        boolean force,
        Optional<KubernetesJob> kubernetesJob) {

    /** Returns the time for which a CronJob has created the Kubernetes Job. */
    public Optional<Instant> scheduledAt() {
        return kubernetesJob.flatMap(KubernetesJob::scheduledAt);
    }

    /** Returns the Kubernetes Job if it was created by hand. */
    public Optional<KubernetesJob> manualJob() {
        return kubernetesJob.filter(job -> job.scheduledAt().isEmpty());
    }

    /** Returns whether the run was started by hand, so that it counts for no scheduled time or window. */
    public boolean isManual() {
        return force || manualJob().isPresent();
    }

    /** Returns the rule that the command line selects, or empty if it depends on the group's recorded schedule. */
    public Optional<DuplicateRule> rule() {
        if (force) {
            return Optional.of(new DuplicateRule.Forced());
        }
        if (manualJob().isPresent()) {
            return Optional.of(new DuplicateRule.ManualJob());
        }
        if (kubernetesJob.isPresent()) {
            return scheduledAt()
                    .map(at -> new DuplicateRule.ScheduledJob(at, window.orElse(DuplicateRule.DEFAULT_WINDOW)));
        }
        if (window.isPresent()) {
            return Optional.of(new DuplicateRule.Window(window.get()));
        }
        return removesSchedule() ? Optional.empty() : expectEvery.map(DuplicateRule::of);
    }

    public boolean removesSchedule() {
        return expectEvery.equals(Optional.of(new Recurrence.Interval(Duration.ZERO)));
    }

    /** Returns the time within which invocations count as the same run on all hosts. */
    public Duration minWindow() {
        return rule().map(DuplicateRule::window).orElse(DuplicateRule.DEFAULT_WINDOW);
    }

    /** Returns an error if the retention could delete a run while another invocation must still find it. */
    public Optional<String> checkRetention(Duration retention) {
        var window = minWindow();
        if (kubernetesJob.isPresent()) {
            var span = window.plus(DuplicateRule.Kubernetes.MAX_LEAD).plus(DuplicateRule.Kubernetes.MAX_DELAY);
            var needed = Duration.ofHours(span.toHours() + 1);
            if (needed.compareTo(retention) > 0) {
                var error = "incumbent.history.retention is %s, so a run could be deleted and then repeated by a late"
                        + " pod. With --kubernetes-job, set it to at least %dh.";
                return Optional.of(error.formatted(DurationText.of(retention), needed.toHours()));
            }
        }
        if (window.plus(startDeadline.orElse(Duration.ZERO)).compareTo(retention) <= 0) {
            return Optional.empty();
        }
        var deadline = startDeadline.map(limit -> " plus --start-deadline (" + DurationText.of(limit) + ")");
        return Optional.of(("--window (%s)%s is longer than incumbent.history.retention (%s), so a run could be deleted"
                        + " and then repeated. Use a shorter time, or keep the history for longer.")
                .formatted(DurationText.of(window), deadline.orElse(""), DurationText.of(retention)));
    }
}
