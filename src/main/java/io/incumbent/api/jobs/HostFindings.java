package io.incumbent.api.jobs;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.mapping;
import static java.util.stream.Collectors.toList;

import io.incumbent.election.status.Finding;
import io.incumbent.election.status.GroupStatus.Problem;
import io.incumbent.platform.logging.LogText;
import io.incumbent.schedule.query.HostReport;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.commons.lang3.StringUtils;

/** Reports what is wrong with the crontabs and the schedules of a group's live instances. */
record HostFindings(List<HostReport> hosts) {

    Stream<Finding> all() {
        return Stream.of(invalidCrontab(), missingSchedules(), delayedHandover(), differentFiles(), differentZones())
                .flatMap(Optional::stream);
    }

    private Optional<Finding> invalidCrontab() {
        return hostsBy(HostReport::problem).entrySet().stream().findFirst().map(first -> {
            var affected = hostnames(host -> host.problem().isPresent());
            var source = affected.equals(first.getValue()) ? "" : "On " + NameList.of(first.getValue()) + ": ";
            var reason = "The crontab on %s has a problem. %s%s."
                    .formatted(
                            NameList.of(affected),
                            source,
                            StringUtils.capitalize(StringUtils.stripEnd(LogText.detail(first.getKey()), ".")));
            return Finding.degraded(Problem.DEGRADED, "crontab problem", reason)
                    .withAction("Correct the file, which is then reloaded. To test it, run"
                            + " 'incumbent check --crontab FILE' on that host.");
        });
    }

    private Optional<Finding> missingSchedules() {
        var names = hosts.stream()
                .flatMap(host -> host.missingOnLeader().stream())
                .distinct()
                .sorted()
                .toList();
        if (names.isEmpty()) {
            return Optional.empty();
        }
        var reason = "%s configured on %s but not on the leader, which is the only instance that runs schedules."
                .formatted(
                        NameList.subject("Schedule", names, "is", "are"),
                        NameList.of(hostnames(host -> !host.missingOnLeader().isEmpty())));
        return Optional.of(Finding.degraded(Problem.DEGRADED, "schedule missing", reason)
                .withAction("Give all instances the same incumbent.schedules settings."));
    }

    private Optional<Finding> delayedHandover() {
        return hosts.stream()
                .map(HostReport::awaitedJobs)
                .filter(jobs -> !jobs.isEmpty())
                .findFirst()
                .map(jobs -> "%s still running, and a planned change of leader has waited longer than the stop timeout."
                        .formatted(NameList.subject("Job", jobs, "is", "are")))
                .map(reason -> Finding.degraded(Problem.DEGRADED, "waiting for jobs", reason)
                        .withAction("Wait, or stop the running jobs with 'incumbent step-down --force'. If the leader"
                                + " is shutting down, a second SIGTERM also stops them."));
    }

    private Optional<Finding> differentFiles() {
        var versions = hostsBy(host -> Optional.of(host.digest())).values().stream()
                .map(names -> "one on " + NameList.of(names))
                .toList();
        return difference("crontabs", versions, "Copy the same crontab to every host.");
    }

    private Optional<Finding> differentZones() {
        var zones = hostsBy(HostReport::zone).entrySet().stream()
                .map(zone -> zone.getKey() + " on " + NameList.of(zone.getValue()))
                .toList();
        return difference("time zones", zones, "Set CRON_TZ in the crontab, or give all hosts the same time zone.");
    }

    private static Optional<Finding> difference(String subject, List<String> variants, String action) {
        if (variants.size() < 2) {
            return Optional.empty();
        }
        var reason = "The hosts have %d different %s (%s), so a failover changes the jobs or their times."
                .formatted(variants.size(), subject, NameList.separated(variants));
        return Optional.of(Finding.of(reason).withLabel(subject + " differ").withAction(action));
    }

    /** Groups the hosts that have a crontab by a property, in the order of their names. */
    private Map<String, List<String>> hostsBy(Function<HostReport, Optional<String>> property) {
        return hosts.stream()
                .filter(HostReport::crontab)
                .flatMap(host -> property.apply(host).map(value -> Map.entry(value, host.hostname())).stream())
                .distinct()
                .collect(groupingBy(Map.Entry::getKey, LinkedHashMap::new, mapping(Map.Entry::getValue, toList())));
    }

    private List<String> hostnames(Predicate<HostReport> condition) {
        return hosts.stream()
                .filter(condition)
                .map(HostReport::hostname)
                .distinct()
                .toList();
    }
}
