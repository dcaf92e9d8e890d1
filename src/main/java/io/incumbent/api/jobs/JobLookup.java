package io.incumbent.api.jobs;

import io.incumbent.api.http.Problem;
import io.incumbent.api.http.ProblemException;
import io.incumbent.platform.config.Spelling;
import io.incumbent.platform.logging.LogText;
import io.incumbent.schedule.query.JobName;
import io.incumbent.schedule.query.JobQueries;
import java.util.Comparator;
import java.util.List;

/**
 * Finds a job by its name, or explains why the name cannot be used.
 *
 * @param known the names in the groups that were searched
 */
record JobLookup(String name, List<JobName> known) {

    /** A name that differs by more edits than this is suggested only if it contains the wanted name. */
    private static final int MAX_TYPOS = 2;

    static JobLookup of(String name, JobQueries queries) {
        return new JobLookup(name, queries.names(name));
    }

    /** Returns the jobs with this name. Retired ones count only if there is no other. */
    List<JobName> requireMatches() {
        var matches = known.stream().filter(job -> job.name().equals(name)).toList();
        if (matches.isEmpty()) {
            throw notFound("There is no job named %s. %s".formatted(LogText.quoted(name), suggestion()));
        }
        var active = matches.stream().filter(job -> !job.retired()).toList();
        return active.isEmpty() ? matches : active;
    }

    /** Returns the only group that has a job with this name. */
    String requireGroup() {
        var groups = requireMatches().stream().map(JobName::group).distinct().toList();
        if (groups.size() > 1) {
            var detail = "The groups %s have a job named %s. Specify one with --group."
                    .formatted(NameList.of(groups), LogText.quoted(name));
            throw new ProblemException(Problem.of(409, detail));
        }
        return groups.getFirst();
    }

    /** Explains why an operator command found no crontab job with this name. */
    ProblemException notControllable() {
        var explanation = switch (requireMatches().getFirst().kind()) {
            case CRONTAB -> "is retired, because no live host has it in its crontab.";
            case ONCE ->
                "is a job of 'incumbent run --once', which another scheduler starts. Suspend it in that scheduler, or"
                        + " run it now with 'incumbent run --once --force'.";
            case SCHEDULE ->
                "is a schedule that stores signals, not a job of a crontab. To hold back its signals, use"
                        + " 'incumbent queue pause'.";
        };
        return notFound(LogText.quoted(name) + " " + explanation);
    }

    private String suggestion() {
        var names = known.stream()
                .filter(job -> !job.retired())
                .map(JobName::name)
                .distinct()
                .toList();
        var similar = names.stream()
                .filter(other -> other.contains(name) || Spelling.distance(name, other) <= MAX_TYPOS)
                .sorted(Comparator.comparingInt(other -> Spelling.distance(name, other)))
                .toList();
        if (!similar.isEmpty()) {
            return "Similar names: %s.".formatted(NameList.of(similar));
        }
        return names.isEmpty() ? "No job has been loaded." : "Known names: %s.".formatted(NameList.of(names));
    }

    static ProblemException notFound(String detail) {
        return new ProblemException(Problem.of(404, "no-such-job", detail));
    }
}
