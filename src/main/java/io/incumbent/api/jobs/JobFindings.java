package io.incumbent.api.jobs;

import io.incumbent.election.status.Finding;
import io.incumbent.election.status.GroupStatus.Problem;
import io.incumbent.platform.logging.LogText;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Reports the crontab jobs of a group that have failed, are overdue or are suspended. */
record JobFindings(List<Job> jobs) {

    Stream<Finding> all() {
        return Stream.of(
                        names(Job::failed).map(JobFindings::failed),
                        names(Job::overdue).map(JobFindings::overdue),
                        suspended())
                .flatMap(Optional::stream);
    }

    private Optional<List<String>> names(Predicate<Job> condition) {
        return Optional.of(jobs.stream().filter(condition).map(Job::name).toList())
                .filter(names -> !names.isEmpty());
    }

    private static Finding failed(List<String> names) {
        var reason = NameList.subject("Job", names, "has", "have") + " failed or missed a run.";
        return Finding.degraded(Problem.JOB_FAILED, label(names, "failed"), reason)
                .withAction("Run 'incumbent runs --result unsuccessful' to see why, and 'incumbent logs RUN' for the"
                        + " output. To repeat a run, use 'incumbent jobs run NAME'.")
                .withRunbook("IncumbentJobFailed");
    }

    private static Finding overdue(List<String> names) {
        var reason = NameList.subject("Job", names, "is", "are") + " overdue.";
        return Finding.degraded(Problem.JOB_OVERDUE, label(names, "overdue"), reason)
                .withAction(("Run 'incumbent runs %s' to see whether the job hangs or does not start, and"
                                + " 'incumbent logs RUN' for the output of a run.")
                        .formatted(LogText.excerpt(names.getFirst())))
                .withRunbook("IncumbentJobOverdue");
    }

    private Optional<Finding> suspended() {
        var described = jobs.stream()
                .flatMap(job -> Stream.ofNullable(job.suspension())
                        .map(suspension -> suspension.reason() == null
                                ? job.name()
                                : "%s (reason: %s)".formatted(job.name(), suspension.reason())))
                .toList();
        if (described.isEmpty()) {
            return Optional.empty();
        }
        return Optional.of(Finding.of(NameList.subject("Job", described, "is", "are") + " suspended.")
                .withLabel(label(described, "suspended")));
    }

    private static String label(List<String> names, String state) {
        return "%d %s %s".formatted(names.size(), names.size() == 1 ? "job" : "jobs", state);
    }
}
