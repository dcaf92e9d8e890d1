package io.incumbent.cli.syntax;

import static io.incumbent.cli.syntax.ArgSpecs.choice;
import static io.incumbent.cli.syntax.ArgSpecs.duration;
import static io.incumbent.cli.syntax.ArgSpecs.flag;
import static io.incumbent.cli.syntax.ArgSpecs.option;
import static io.incumbent.cli.syntax.ArgSpecs.positionals;

import io.incumbent.platform.probe.ContainerProbe;
import io.incumbent.platform.probe.Probe.Kind;
import io.incumbent.platform.time.Recurrence;
import io.incumbent.run.lifecycle.ProgramPolicy.ExitZero;
import io.incumbent.run.lifecycle.ProgramPolicy.RestartMode;
import io.incumbent.run.options.JobOptions;
import io.incumbent.run.options.KubernetesJob;
import io.incumbent.run.options.ProgramOptions;
import io.incumbent.run.options.ProgramOptions.DaemonOptions;
import io.incumbent.run.protocol.KillMode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import picocli.CommandLine.Model.ArgSpec;

/** Declares and reads the arguments of {@code incumbent run}. */
public final class RunOptions {

    private static final String RESTART = "--restart";
    private static final String EXIT_ON_FAILURE = "--exit-on-failure";
    private static final String EXIT_ZERO = "--exit-zero";
    private static final String HEALTH_CMD = "--health-cmd";
    private static final String STOP_TIMEOUT = "--stop-timeout";
    private static final String KILL_MODE = "--kill-mode";
    static final String HTTP = "--http";
    private static final String ONCE = "--once";
    private static final String WINDOW = "--window";
    private static final String TIMEOUT = "--timeout";
    private static final String START_DEADLINE = "--start-deadline";
    private static final String EXPECT_EVERY = "--expect-every";
    private static final String FORCE = "--force";
    private static final String KUBERNETES_JOB = "--kubernetes-job";
    private static final String STDIN = "--stdin";
    private static final String PASS_SETTINGS = "--pass-settings";

    private static final Duration MIN_DURATION = Duration.ofMillis(100);
    private static final Duration MAX_DURATION = Duration.ofDays(365);

    private RunOptions() {}

    static List<ArgSpec> all() {
        return List.of(
                positionals("COMMAND", "The program and its arguments."),
                flag(RESTART, """
                        Restart the program on this instance when it exits or is unhealthy, or hand over to a \
                        standby if it keeps failing. A job is restarted only after a failure. By default, Incumbent \
                        steps down and exits with the program's exit code."""),
                flag(EXIT_ON_FAILURE, """
                        With --restart, hand over and exit when the program fails or is unhealthy, so that a container \
                        runtime restarts it. While no leader could be elected, it is still restarted in place."""),
                choice(
                        EXIT_ZERO,
                        "MEANING",
                        "What it means when the program exits with code 0 without being told to stop (by default,"
                                + " failure with --restart, and otherwise expected)",
                        List.of("failure", "expected")),
                ArgSpecs.text(HEALTH_CMD, "COMMAND", """
                        A shell command that exits with code 0 if the running program is healthy. It takes precedence \
                        over incumbent.application.health-url."""),
                probe(Kind.LIVENESS, "A Kubernetes probe to use instead of --health-cmd."),
                probe(Kind.STARTUP, "A Kubernetes probe that replaces the health check until it has passed."),
                probe(Kind.READINESS, "A Kubernetes probe that must pass once before requests and deliveries begin."),
                duration(STOP_TIMEOUT, Duration.ZERO, MAX_DURATION, """
                        How long the program has to exit after SIGTERM before it is killed. Default: 10s."""),
                choice(
                        KILL_MODE,
                        "MODE",
                        "Whether SIGTERM goes to all processes (the default) or only to the main one",
                        List.of("control-group", "mixed")),
                http(),
                flag(ONCE, """
                        Run the program as a job that starts on only one of the hosts that invoke it, for example \
                        from cron. It needs --expect-every, --window or --kubernetes-job."""),
                duration(WINDOW, MIN_DURATION, MAX_DURATION, """
                        With --once, invocations that begin within this time of each other count as the same run. \
                        Keep it below the time between runs. By default, --expect-every decides."""),
                duration(TIMEOUT, MIN_DURATION, MAX_DURATION, """
                        With --once, stop the job after this time and exit with code 124. Default: no limit."""),
                duration(START_DEADLINE, MIN_DURATION, MAX_DURATION, """
                        With --once, give up if the job cannot start within this time, for example during an outage. \
                        Default: 30s, or longer with a long TTL."""),
                option(
                        EXPECT_EVERY,
                        "SCHEDULE",
                        Recurrence.class,
                        text -> OptionValues.recurrence(text, MAX_DURATION),
                        """
                                With --once, when the job runs: a cron expression such as '0 2 * * MON-FRI', or a \
                                duration (m and M both mean minutes). A late host skips a run that has already \
                                started, and a job that does not succeed this often is overdue. The value is kept \
                                until you change it, or remove it with 0."""),
                flag(FORCE, """
                        With --once, run the job now, unless it is still running. This does not replace a scheduled \
                        run."""),
                option(KUBERNETES_JOB, "NAME/UID", KubernetesJob.class, OptionValues::kubernetesJob, """
                        With --once, the Kubernetes Job of this pod. Jobs for the same scheduled time share one run. \
                        A pod that does not start it waits for its result, and exits with code 0 if it succeeded."""),
                flag(STDIN, "With --once, pass standard input to the job. By default, its input is empty."),
                flag(Options.QUIET, """
                        Print only warnings and errors, so that cron sends no mail for a normal run. The program's \
                        own output is not affected."""),
                flag(PASS_SETTINGS, "Keep Incumbent's settings, including passwords, in the program's environment."));
    }

    private static ArgSpec probe(Kind kind, String description) {
        return ArgSpecs.text(ContainerProbe.optionName(kind), "JSON", description);
    }

    public static ProgramOptions read(Invocation invocation) {
        if (invocation.arguments().isEmpty()) {
            throw invocation.usageError("No command specified. Example: incumbent run --group bot -- python3 bot.py");
        }
        boolean mixed = invocation.option(KILL_MODE, String.class).equals(Optional.of("mixed"));
        return new ProgramOptions(
                List.copyOf(invocation.arguments()),
                invocation.option(STOP_TIMEOUT, Duration.class),
                mixed ? KillMode.MIXED : KillMode.CONTROL_GROUP,
                readRestartMode(invocation),
                invocation.has(HTTP),
                readJob(invocation),
                invocation.has(PASS_SETTINGS),
                readDaemon(invocation));
    }

    private static RestartMode readRestartMode(Invocation invocation) {
        if (!invocation.has(EXIT_ON_FAILURE)) {
            return invocation.has(RESTART) ? RestartMode.IN_PLACE : RestartMode.NEVER;
        }
        // A job may not use --exit-on-failure at all. readDaemon reports that, so do not suggest --restart for it.
        if (!invocation.has(RESTART) && !invocation.has(ONCE)) {
            throw invocation.usageError("--exit-on-failure changes what --restart does. Add --restart.");
        }
        return RestartMode.EXIT_ON_FAILURE;
    }

    private static DaemonOptions readDaemon(Invocation invocation) {
        var daemonOnly = new ArrayList<>(List.of(EXIT_ON_FAILURE, EXIT_ZERO, HEALTH_CMD));
        Stream.of(Kind.values()).map(ContainerProbe::optionName).forEach(daemonOnly::add);
        for (var option : daemonOnly) {
            if (invocation.has(ONCE) && invocation.has(option)) {
                throw invocation.usageError(option + " applies only to a long-running program. Remove it or --once.");
            }
        }
        var healthCommand = invocation.option(HEALTH_CMD, String.class);
        if (healthCommand.filter(String::isBlank).isPresent()) {
            throw invocation.usageError("--health-cmd is empty. Example: --health-cmd 'redis-cli -e ping'");
        }
        var exitZero = invocation
                .option(EXIT_ZERO, String.class)
                .map(meaning -> ExitZero.valueOf(meaning.toUpperCase(Locale.ROOT)));
        var byDefault = invocation.has(RESTART) && !invocation.has(ONCE) ? ExitZero.FAILURE : ExitZero.EXPECTED;
        return new DaemonOptions(exitZero.orElse(byDefault), healthCommand, readProbes(invocation));
    }

    private static Map<Kind, String> readProbes(Invocation invocation) {
        var probes = new EnumMap<Kind, String>(Kind.class);
        for (var kind : Kind.values()) {
            invocation.option(ContainerProbe.optionName(kind), String.class).ifPresent(json -> probes.put(kind, json));
        }
        probes.forEach((kind, json) -> {
            try {
                var _ = ContainerProbe.parse(json);
            } catch (IllegalArgumentException e) {
                throw invocation.usageError(ContainerProbe.optionName(kind) + " is invalid: " + e.getMessage());
            }
        });
        if (probes.containsKey(Kind.LIVENESS) && invocation.has(HEALTH_CMD)) {
            throw invocation.usageError("--liveness-probe and --health-cmd both set the health check. Remove one.");
        }
        return probes;
    }

    private static Optional<JobOptions> readJob(Invocation invocation) {
        if (invocation.has(ONCE)) {
            if (invocation.has(STDIN) && invocation.has(RESTART)) {
                throw invocation.usageError("--stdin cannot be used with --restart, because a restarted job would miss"
                        + " the input that was already read. Redirect the input inside the command instead:"
                        + " -- sh -c 'exec COMMAND <FILE'");
            }
            if (invocation.has(KUBERNETES_JOB) && invocation.has(FORCE)) {
                throw invocation.usageError(
                        "--force cannot be used with --kubernetes-job, because every pod would start"
                                + " the job. To run it by hand, use kubectl create job --from=cronjob/NAME.");
            }
            var job = new JobOptions(
                    invocation.option(WINDOW, Duration.class),
                    invocation.option(TIMEOUT, Duration.class),
                    invocation.option(START_DEADLINE, Duration.class),
                    invocation.option(EXPECT_EVERY, Recurrence.class),
                    invocation.has(STDIN),
                    invocation.has(FORCE),
                    invocation.option(KUBERNETES_JOB, KubernetesJob.class));
            if (job.removesSchedule() && job.rule().isEmpty()) {
                throw invocation.usageError("--expect-every 0 removes the job's schedule, so the job needs --window."
                        + " Example: --window 30s");
            }
            return Optional.of(job);
        }
        for (var option : List.of(WINDOW, TIMEOUT, START_DEADLINE, EXPECT_EVERY, FORCE, KUBERNETES_JOB, STDIN)) {
            if (invocation.has(option)) {
                throw invocation.usageError(option + " applies only to a job. Add --once.");
            }
        }
        return Optional.empty();
    }

    static ArgSpec http() {
        return flag(HTTP, "Also serve the HTTP API (port 8080) and the management endpoints (port 9000).");
    }
}
