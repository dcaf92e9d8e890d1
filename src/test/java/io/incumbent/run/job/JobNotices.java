package io.incumbent.run.job;

import io.incumbent.election.Term;
import io.incumbent.run.lifecycle.InvocationTime;
import io.incumbent.run.lifecycle.RecordedRun;
import java.time.Instant;
import java.util.Optional;
import java.util.stream.Stream;

/** Gives tests in other packages the current wording of a notice, so that they do not need a copy of it. */
public final class JobNotices {

    private JobNotices() {}

    /** Returns the notice that the previous run of a job has an unknown outcome. */
    public static String unknownOutcome(String group, String hostname, Instant startedAt) {
        var invoked = new InvocationTime(startedAt, startedAt);
        var run = new RecordedRun(
                new Term(1),
                "instance",
                hostname,
                invoked,
                startedAt,
                Optional.empty(),
                RecordedRun.Status.UNKNOWN,
                false);
        return JobReport.unknownOutcome(group, run);
    }

    /** Returns whether a line contains that notice, for any job, host, and time. */
    public static boolean isUnknownOutcome(String line) {
        var placeholder = Instant.EPOCH.toString();
        var notice = unknownOutcome(placeholder, placeholder, Instant.EPOCH);
        return Stream.of(notice.split(placeholder, -1)).allMatch(line::contains);
    }
}
