package io.incumbent.process.chaos;

import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * A job of {@link CrontabChaos}. The jobs are due in waves, which leave gaps for planned handovers.
 *
 * @param firstDue a scheduled time, from which all others follow
 * @param hasShortDeadline whether a failover makes the job miss a run instead of starting it late
 */
record CrontabJob(String name, Kind kind, Instant firstDue, boolean hasShortDeadline) {

    static final Duration WAVE_INTERVAL = Duration.ofSeconds(5);
    static final Duration PERIOD = Duration.ofMinutes(1);

    private static final int JOBS = 30;
    private static final int LONG_JOBS = 2;
    private static final List<Kind> TWO_SECOND_KINDS = List.of(Kind.SLOW, Kind.CHILDREN, Kind.IGNORES_SIGTERM);
    private static final List<Kind> OTHER_KINDS = List.of(Kind.INSTANT, Kind.DAEMON, Kind.FAILING, Kind.HANGING);

    /** A long job is due only in the first two of this many minutes. Otherwise, most handovers would wait for it. */
    private static final int LONG_CYCLE_MINUTES = 5;

    /**
     * Writes a {@link CrontabAudit.Entry} for each event, and runs its argument. All processes of a run inherit a lock
     * on the job and a shared lock on the term. The kernel releases them, so they also show when a killed run is gone.
     * The lock on the directory keeps two runs from mistaking each other's test of a term for one of its runs.
     */
    static final String SCRIPT = """
            cd "${0%/*}" || exit
            log() { echo "$1 $INCUMBENT_JOB $INCUMBENT_SCHEDULED_TIME $INCUMBENT_TERM" >>jobs.log; }
            log START
            exec 8>>"term-$INCUMBENT_TERM" 9>>"job-$INCUMBENT_JOB"
            flock --shared 8
            flock --nonblock 9 || test $? -ne 1 || log JOB_OVERLAP
            for term in term-*; do
                test "${term#term-}" -lt "$INCUMBENT_TERM" || continue
                flock . flock --nonblock "$term" rm "$term" || test $? -ne 1 || log TERM_OVERLAP
            done
            eval "$1"
            code=$?
            test "$code" -gt 128 || log END
            exit "$code"
            """;

    enum Kind {
        SLOW("sleep 2", "succeeded"),
        CHILDREN("sleep 1.5 & (sleep 2 & wait) & sleep 1 | cat; wait", "succeeded"),
        IGNORES_SIGTERM("trap \"\" TERM; sleep 2", "succeeded"),
        INSTANT("true", "succeeded"),
        /** Leaves a daemon behind, which holds the locks unless the supervisor kills it. */
        DAEMON("setsid sleep 300 & sleep 0.5", "succeeded"),
        FAILING("sleep 0.2; false", "failed"),
        HANGING("sleep 300", "timed_out"),
        /** Is still running when its next run is due. */
        LONG("sleep 62 & sleep 62; wait", "succeeded");

        private final String command;

        /** The result of a run that no fault has affected. */
        final String result;

        Kind(String command, String result) {
            this.command = command;
            this.result = result;
        }
    }

    /** Returns all jobs. The first wave includes the long ones, and every wave has a job that takes two seconds. */
    static List<CrontabJob> startingAt(Instant firstWave) {
        int waves = Math.toIntExact(PERIOD.dividedBy(WAVE_INTERVAL));
        var regular = IntStream.range(0, JOBS - LONG_JOBS).mapToObj(i -> {
            var kinds = i < waves ? TWO_SECOND_KINDS : OTHER_KINDS;
            var kind = kinds.get(i % kinds.size());
            var firstDue = firstWave.plus(WAVE_INTERVAL.multipliedBy(i % waves));
            return new CrontabJob("job-" + i, kind, firstDue, /* hasShortDeadline= */ i >= waves && i % 3 == 0);
        });
        var lengthy = IntStream.range(0, LONG_JOBS)
                .mapToObj(i -> new CrontabJob("long-" + i, Kind.LONG, firstWave, /* hasShortDeadline= */ false));
        return Stream.concat(regular, lengthy).toList();
    }

    /** Does not use Incumbent's cron expressions, so that the audit is independent of them. */
    boolean isDueAt(Instant time) {
        long minutes = Duration.between(firstDue, time).toMinutes();
        return firstDue.plus(PERIOD.multipliedBy(minutes)).equals(time)
                && (kind != Kind.LONG || Math.floorMod(minutes, LONG_CYCLE_MINUTES) < 2);
    }

    /** Returns the job's lines in the crontab. The offset of the time zone selects the second of the minute. */
    String lines(Path script) {
        var first = firstDue.atOffset(ZoneOffset.UTC);
        var minutes = IntStream.range(0, 60)
                .filter(minute -> isDueAt(first.withMinute(minute).toInstant()))
                .mapToObj(Integer::toString)
                .collect(Collectors.joining(","));
        var options = (kind == Kind.HANGING ? " timeout=2s" : "") + (hasShortDeadline ? " deadline=1s" : "");
        return "CRON_TZ=UTC+0:00:%02d\n# incumbent: name=%s%s\n%s * * * * exec sh '%s' '%s'\n"
                .formatted(first.getSecond(), name, options, minutes, script, kind.command);
    }
}
