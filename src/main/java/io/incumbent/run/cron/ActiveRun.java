package io.incumbent.run.cron;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.incumbent.election.Term;
import io.incumbent.platform.logging.DurationText;
import io.incumbent.platform.logging.Log;
import io.incumbent.platform.logging.LogMessage;
import io.incumbent.platform.time.Deadline;
import io.incumbent.platform.time.Ticker;
import io.incumbent.run.crontab.CronJob;
import io.incumbent.run.lifecycle.ProgramEvent.Trust;
import io.incumbent.run.lifecycle.ProgramPolicy;
import io.incumbent.run.process.Launch;
import io.incumbent.run.supervisor.ProgramProcess;
import io.incumbent.schedule.EndedRun;
import io.incumbent.schedule.EndedRun.Result;
import io.incumbent.schedule.StartedRun;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.function.Supplier;

/** One run of a job, from the start of its process until all of its processes are gone. */
final class ActiveRun {

    private static final Log LOG = Log.ofPackage(ActiveRun.class);

    /** The exit code of a job that timed out, as for the {@code timeout} command. */
    private static final int TIMED_OUT = 124;

    private static final Duration KILL_RETRY_INTERVAL = Duration.ofSeconds(1);

    /** The output ends with the job's processes, unless one of them has passed it on to another process. */
    private static final Duration OUTPUT_TIMEOUT = Duration.ofSeconds(5);

    /** Why Incumbent has stopped the run. */
    private sealed interface Stop {
        record Timeout(Duration limit) implements Stop {}

        record LostLeadership() implements Stop {}

        record Requested(String cause) implements Stop {}
    }

    private final CronJob job;
    private final StartedRun run;
    private final Term term;
    private final ProgramProcess process;
    private final ProgramPolicy policy;
    private final Ticker ticker;
    private final JobOutput output;
    private final Thread reader;
    private final long startedAt;

    private Optional<Stop> stop = Optional.empty();

    /** The supervisor enforces the stop timeout. If it has not exited by this time, it is told again or killed. */
    private Optional<Deadline> killAt = Optional.empty();

    private boolean killed;
    private volatile boolean supervisorWasGone;

    ActiveRun(CronJob job, StartedRun run, Term term, ProgramProcess process, ProgramPolicy policy, Ticker ticker) {
        this.job = job;
        this.run = run;
        this.term = term;
        this.process = process;
        this.policy = policy;
        this.ticker = ticker;
        this.startedAt = ticker.nanos();
        this.output = new JobOutput(line -> LOG.info(message("job output").append(": " + line)), ticker);
        this.reader = Thread.ofPlatform().name("cron-output").daemon().unstarted(this::exchange);
    }

    CronJob job() {
        return job;
    }

    /** If this fails, the job may have started nevertheless, and {@link #collect} kills it. */
    void start(Launch launch, Trust trust) {
        try {
            process.start(launch, trust.until());
        } catch (IOException _) {
            supervisorWasGone = true; // It has not received the whole launch, so it cannot have started the job.
        }
    }

    /** Passes the job its input, and begins to read its output. Call this before {@link #collect}. */
    void attach() {
        reader.start();
    }

    private void exchange() {
        LOG.info(message("job started").with("due", run.dueAt()).with("term", term));
        try (var input = process.input()) {
            input.write(job.input().getBytes(UTF_8)); // It is short enough to fit into the pipe.
        } catch (IOException _) {
            // The job has already ended.
        }
        output.readFrom(process.output());
    }

    void onExit(Runnable action) {
        var _ = process.onExit().thenRun(action);
    }

    /** Extends the supervisor's deadline or stops the run, and returns when to call this again at the latest. */
    synchronized Optional<Deadline> supervise(Optional<Trust> leadership, long now) {
        var trust = leadership.filter(it -> it.term().equals(term));
        trust.ifPresent(it -> process.extendDeadline(it.until()));
        var timeout = job.timeout().map(limit -> Deadline.after(limit, startedAt));
        if (trust.filter(it -> policy.timeUntilSigterm(it).isPositive()).isEmpty()) {
            stop(new Stop.LostLeadership(), now);
        }
        if (Deadline.isDue(timeout, now)) {
            stop(new Stop.Timeout(job.timeout().orElseThrow()), now);
        }
        if (Deadline.isDue(killAt, now) || (trust.isEmpty() && !killed)) {
            process.kill();
            killed = true;
            killAt = Optional.of(Deadline.after(KILL_RETRY_INTERVAL, now));
        }
        return killAt.or(() -> timeout);
    }

    synchronized void interrupt(String cause) {
        stop(new Stop.Requested(cause), ticker.nanos());
    }

    private void stop(Stop reason, long now) {
        if (stop.isEmpty()) {
            stop = Optional.of(reason);
            killAt = Optional.of(Deadline.after(policy.killDelay(), now));
            process.terminate();
        }
    }

    /**
     * Blocks until all processes of the run are gone, and returns its result.
     *
     * @param outage explains why this instance could not renew its leadership
     */
    EndedRun collect(Supplier<String> outage) throws InterruptedException {
        int exitCode = process.killAndWait();
        long endedAt = ticker.nanos();
        if (reader.getState() != Thread.State.NEW) {
            var _ = reader.join(OUTPUT_TIMEOUT);
        }
        if (supervisorWasGone || process.wasNeverStarted()) {
            LOG.warn(message("job not started").append(": its supervisor was late or has exited; trying again"));
            return EndedRun.withoutProcess(run, Result.PENDING, "", endedAt);
        }
        var verdict = judge(exitCode, outage);
        var message = message("job ended")
                .with("result", verdict.result().code())
                .with("durationMs", Duration.ofNanos(endedAt - startedAt).toMillis());
        if (verdict.result() == Result.SUCCEEDED) {
            LOG.info(message);
        } else {
            LOG.warn(
                    verdict.exitCode().isPresent() && verdict.detail().isEmpty()
                            ? message.with("exitCode", exitCode)
                            : message.append(": " + verdict.detail()));
        }
        return new EndedRun(
                run,
                verdict.result(),
                verdict.detail(),
                verdict.exitCode(),
                job.storesOutput() ? output.tail() : new byte[0],
                job.storesOutput() ? OptionalLong.of(output.totalBytes()) : OptionalLong.empty(),
                endedAt);
    }

    private record Verdict(Result result, String detail, OptionalInt exitCode) {
        static Verdict interrupted(String cause) {
            return new Verdict(Result.INTERRUPTED, cause, OptionalInt.empty());
        }
    }

    private synchronized Verdict judge(int exitCode, Supplier<String> outage) {
        if (process.hasJobFinished()) {
            var detail = process.wereLeftoversKilled() ? "the processes that it left running were stopped" : "";
            return new Verdict(exitCode == 0 ? Result.SUCCEEDED : Result.FAILED, detail, OptionalInt.of(exitCode));
        }
        if (stop.isEmpty() && !process.wasKilledAtDeadline()) {
            return process.hasFailedToStart()
                    ? new Verdict(Result.FAILED, "its shell could not be started", OptionalInt.of(exitCode))
                    : Verdict.interrupted(("its supervisor ended with code %d, for example because it was killed or the"
                                    + " host ran out of memory")
                            .formatted(exitCode));
        }
        return switch (stop.orElseGet(Stop.LostLeadership::new)) {
            case Stop.Timeout(var limit) ->
                new Verdict(
                        Result.TIMED_OUT,
                        "it exceeded its timeout of " + DurationText.of(limit),
                        OptionalInt.of(TIMED_OUT));
            case Stop.LostLeadership _ -> Verdict.interrupted(outage.get());
            case Stop.Requested(var cause) -> Verdict.interrupted(cause);
        };
    }

    private LogMessage message(String event) {
        return LogMessage.of(event).with("name", job.name()).with("run", run.id());
    }
}
