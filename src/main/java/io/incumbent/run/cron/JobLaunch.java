package io.incumbent.run.cron;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.incumbent.election.Term;
import io.incumbent.platform.config.InstanceIdentity;
import io.incumbent.platform.os.SignalState;
import io.incumbent.platform.os.StartupMemory;
import io.incumbent.run.crontab.CronJob;
import io.incumbent.run.process.InheritedState;
import io.incumbent.run.process.Launch;
import io.incumbent.run.process.ProgramDirectory;
import io.incumbent.run.process.ProgramEnvironment;
import io.incumbent.schedule.StartedRun;
import java.time.temporal.ChronoUnit;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/**
 * Describes the process of a run, as cron would start it.
 *
 * @param inherited the variables of this process that the jobs receive, as raw bytes (see {@link Launch})
 */
record JobLaunch(InstanceIdentity identity, Map<String, String> inherited) {

    /** These describe the job's own shell, user and directory, so they are never inherited. */
    private static final Set<String> OWN_VARIABLES = Set.of("SHELL", "HOME", "LOGNAME", "USER", "PWD");

    static JobLaunch of(InstanceIdentity identity, boolean inheritEnvironment) {
        var inherited = new LinkedHashMap<String, String>();
        if (inheritEnvironment) {
            var rules = ProgramEnvironment.ofThisProcess(/* passSettings= */ false);
            StartupMemory.variables(ISO_8859_1).stream()
                    .flatMap(variable -> rules.translate(variable).stream())
                    .map(variable -> variable.split("=", 2))
                    .filter(pair -> pair.length == 2 && !OWN_VARIABLES.contains(pair[0]))
                    .forEach(pair -> inherited.put(pair[0], pair[1]));
        }
        return new JobLaunch(identity, inherited);
    }

    Launch describe(CronJob job, StartedRun run, Term term) {
        var environment = new LinkedHashMap<String, String>();
        job.defaults().forEach((name, value) -> environment.put(raw(name), raw(value)));
        environment.putAll(inherited);
        job.variables().forEach((name, value) -> environment.put(raw(name), raw(value)));
        environment.put("INCUMBENT_TERM", term.toString());
        environment.put("INCUMBENT_GROUP", identity.group());
        environment.put("INCUMBENT_INSTANCE", raw(identity.instance()));
        environment.put("INCUMBENT_JOB", job.name());
        environment.put(
                "INCUMBENT_SCHEDULED_TIME",
                run.dueAt().truncatedTo(ChronoUnit.SECONDS).toString());
        var shell = Objects.requireNonNull(environment.get("SHELL"));
        return new Launch(
                shell,
                new ProgramDirectory(Optional.of(raw(job.directory()))),
                job.user(),
                List.of(shell, "-c", raw(job.command())),
                environment.entrySet().stream()
                        .map(variable -> variable.getKey() + "=" + variable.getValue())
                        .toList(),
                /* inheritedFiles= */ List.of(),
                InheritedState.capture().openFileLimit(),
                new SignalState(/* ignored= */ 0, /* blocked= */ 0));
    }

    private static String raw(String text) {
        return new String(text.getBytes(UTF_8), ISO_8859_1);
    }
}
