package io.incumbent.check;

import io.incumbent.check.Result.Status;
import io.incumbent.platform.os.Kernel;
import io.incumbent.run.crontab.CronJob;
import io.incumbent.run.crontab.Crontab;
import io.incumbent.run.crontab.CrontabException;
import io.incumbent.run.crontab.CrontabFile;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/** The outcome of {@code incumbent check --crontab}. It needs neither Quarkus nor a store. */
public record CrontabCheck(List<Result> results, List<PlannedJob> jobs) {

    private static final String NAME = "crontab";
    private static final String DAEMON = "crontab.daemon";
    private static final String DEFAULT_FIX = "Correct the file, and run the check again.";

    /** @param settings the settings, whose schedules must not have the name of a job */
    public static CrontabCheck of(CrontabFile file, List<Setting> settings, Instant now) {
        if (!Kernel.isAvailable()) {
            var failure = Result.failed(
                    NAME, "incumbent cron needs Linux with /proc mounted.", "Run the check in a Linux container.");
            return new CrontabCheck(List.of(failure), List.of());
        }
        var results = new ArrayList<Result>();
        var jobs = new ArrayList<PlannedJob>();
        try {
            var crontab = file.parse(file.read());
            var nameConflicts = nameConflicts(file, crontab, settings);
            results.addAll(nameConflicts.isEmpty() ? List.of(summary(file, crontab)) : nameConflicts);
            crontab.warnings().forEach(text -> results.add(Result.ofText(NAME, Status.WARNING, text, DEFAULT_FIX)));
            crontab.jobs().forEach(job -> jobs.add(PlannedJob.of(job, now)));
        } catch (CrontabException e) {
            String.valueOf(e.getMessage())
                    .lines()
                    .forEach(text -> results.add(Result.ofText(NAME, Status.FAILED, text, DEFAULT_FIX)));
        }
        results.add(file.conflict()
                .map(text -> Result.ofText(DAEMON, Status.FAILED, text, DEFAULT_FIX))
                .orElseGet(() -> Result.ok(
                        DAEMON, "No cron daemon on this host runs this file. Copies of its lines are not detected.")));
        return new CrontabCheck(List.copyOf(results), List.copyOf(jobs));
    }

    private static Result summary(CrontabFile file, Crontab crontab) {
        int count = crontab.jobs().size();
        return count == 0
                ? Result.warning(NAME, file.path() + " has no jobs.", "Add a job, or specify another file.")
                : Result.ok(NAME, "%s has %s.".formatted(file.path(), count == 1 ? "1 job" : count + " jobs"));
    }

    private static List<Result> nameConflicts(CrontabFile file, Crontab crontab, List<Setting> settings) {
        var keys = settings.stream().map(Setting::key).collect(Collectors.toSet());
        return crontab.jobs().stream()
                .filter(job -> isSchedule(job, keys))
                .map(job -> Result.failed(
                        NAME,
                        "%s, line %s: incumbent.schedules also has the name %s."
                                .formatted(file.path(), job.line(), job.name()),
                        "Rename one of them."))
                .toList();
    }

    private static boolean isSchedule(CronJob job, Set<String> keys) {
        return keys.contains("incumbent.schedules." + job.name() + ".cron")
                || keys.contains("incumbent.schedules.\"" + job.name() + "\".cron");
    }
}
