package io.incumbent.run.crontab;

import io.incumbent.platform.config.TextFile;
import io.incumbent.platform.time.CronTimes;
import io.incumbent.schedule.CronSchedule;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.regex.Pattern;

/** Turns the lines of a crontab into jobs. An instance parses one text. */
final class CrontabParser {

    static final int MAX_JOBS = 1000;

    private static final Pattern INDENTATION = Pattern.compile("^\\s+");

    /** From here on, every time zone only repeats its rules. */
    private static final Instant FAR_FUTURE = Instant.parse("2100-01-01T00:00:00Z");

    private final CrontabFile file;
    private final Host host;
    private final Problems problems;
    private final Comments comments;
    private final Variables variables;
    private final Users users;
    private final JobNames names = new JobNames();
    private final List<CronJob> jobs = new ArrayList<>();
    private Optional<ZoneId> hostZone = Optional.empty();
    private int jobLines;

    CrontabParser(CrontabFile file, Host host) {
        this.file = file;
        this.host = host;
        this.problems = new Problems(file.path());
        this.comments = new Comments(problems);
        this.variables = new Variables(host.timeZone());
        this.users = new Users(host);
    }

    Crontab parse(String text) throws CrontabException {
        warnAboutOwner();
        // A carriage return within a line is data, as in a command that removes them from a file.
        var lines = TextFile.withoutByteOrderMark(text).split(text.contains("\n") ? "\r?\n|\r\\z" : "\r", -1);
        names.findRepetitions(List.of(lines));
        for (int i = 0; i < lines.length; i++) {
            try {
                parseLine(i + 1, INDENTATION.matcher(lines[i]).replaceFirst(""));
            } catch (LineException e) {
                problems.error(i + 1, String.valueOf(e.getMessage()));
            }
        }
        comments.endParagraph();
        return new Crontab(List.copyOf(jobs), problems.warningsIfValid(), hostZone, digest());
    }

    /** A user's crontab that was copied from the spool directory must not gain privileges unnoticed. */
    private void warnAboutOwner() {
        try {
            if (host.isRoot()
                    && !file.system()
                    && !Files.getAttribute(file.path(), "unix:uid").equals(0)) {
                problems.warnAboutFile("belongs to another user, but its jobs run as root. Run Incumbent as that"
                        + " user, or make root the owner.");
            }
        } catch (IOException _) {
            // The file has been removed, which the next attempt to read it reports.
        }
    }

    private void parseLine(int number, String line) throws LineException, CrontabException {
        if (line.isEmpty()) {
            comments.endParagraph();
            return;
        }
        if (line.startsWith("#")) {
            comments.add(number, line);
            return;
        }
        Consumer<String> warnings = message -> problems.warn(number, message);
        var assignment = Assignment.parse(line, warnings);
        if (assignment.isPresent()) {
            variables.set(assignment.get(), warnings);
            return;
        }
        if (++jobLines > MAX_JOBS) {
            throw new CrontabException(problems.locate(
                    number, "the file exceeds the limit of 1,000 jobs. Split it, and run each part in its own group."));
        }
        var annotation = comments.takeFor(number, line);
        addJob(number, JobLine.parse(line, file.system()), annotation, warnings);
    }

    private void addJob(int number, JobLine line, Annotation annotation, Consumer<String> warnings)
            throws LineException, CrontabException {
        var expression = TimeFields.expressionOf(line, warnings);
        var user = users.resolve(line.user());
        var command = Command.parse(line.text(), warnings);
        var zone = variables.zone().isPresent() ? variables.zone().get() : hostZone(number);
        var schedule = scheduleOf(expression, zone);
        if (schedule.isEmpty()) {
            warnings.accept("the job is ignored, because its date never occurs. Correct the day or the month, or"
                    + " comment out the line.");
            return;
        }
        if (variables.zone().isEmpty()) {
            hostZone = Optional.of(zone);
        }
        var environment = variables.snapshot();
        if (!environment.values().containsKey("SHELL") && !Host.isProgram(host.shell())) {
            problems.hostError(number, "this host has no %s. Install a shell, or set SHELL.".formatted(host.shell()));
        }
        if (annotation.name().isEmpty() && names.isRepeated(number)) {
            warnings.accept("another line is identical, so the job's name depends on the other lines. Name the job,"
                    + " as in '# incumbent: name=backup'.");
        }
        jobs.add(new CronJob(
                names.assign(number, annotation.name(), line, command, environment.digest()),
                number,
                schedule.get(),
                user.switchTo(),
                command.text(),
                command.input(),
                user.defaults(),
                environment.values(),
                environment.values().getOrDefault("HOME", user.directory()),
                annotation.timeout(),
                annotation.deadlineOrDefault(),
                annotation.storesOutput(),
                Digest.of(line.user().orElse(""), command.text(), command.input(), environment.digest())
                        .hex()));
    }

    private ZoneId hostZone(int number) throws CrontabException {
        try {
            var zone = hostZone.orElseGet(host.timeZone()::resolve);
            // Hosts call this zone UTC, Etc/UTC or GMT, which must not count as a difference between them.
            return zone.normalized().equals(ZoneOffset.UTC) ? ZoneId.of("UTC") : zone;
        } catch (IllegalArgumentException _) {
            problems.hostError(
                    number,
                    "cannot identify the time zone of this host. Add a line such as CRON_TZ=Europe/Berlin before the"
                            + " first job.");
            return ZoneOffset.UTC; // Lets the parser find the remaining errors.
        }
    }

    /** Returns empty if the expression, whose fields are valid, matches no date, or only times that are skipped. */
    private static Optional<CronSchedule> scheduleOf(String expression, ZoneId zone) {
        try {
            var times = CronTimes.parseCrontab(expression, zone);
            return times.next(FAR_FUTURE).map(_ -> new CronSchedule(expression, times));
        } catch (IllegalArgumentException _) {
            return Optional.empty();
        }
    }

    /** A job's definition covers {@code CRON_TZ}, which is one of its variables. The order of jobs has no effect. */
    private String digest() {
        return Digest.of(jobs.stream()
                        .map(job -> Digest.of(
                                        job.name(),
                                        job.schedule().expression(),
                                        job.definition(),
                                        job.timeout().map(Duration::toString).orElse(""),
                                        job.deadline().toString(),
                                        String.valueOf(job.storesOutput()))
                                .hex())
                        .sorted()
                        .toList())
                .hex();
    }
}
