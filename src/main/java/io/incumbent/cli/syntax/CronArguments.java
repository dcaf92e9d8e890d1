package io.incumbent.cli.syntax;

import static io.incumbent.cli.syntax.ArgSpecs.file;
import static io.incumbent.cli.syntax.ArgSpecs.flag;
import static io.incumbent.cli.syntax.ArgSpecs.positional;

import io.incumbent.run.options.CronOptions;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Model.ArgSpec;

/** Declares and reads the arguments that name a crontab, for {@code incumbent cron} and {@code incumbent check}. */
public final class CronArguments {

    private static final String CRONTAB = "--crontab";
    private static final String SYSTEM = "--system";
    private static final String INHERIT_ENV = "--inherit-env";

    private CronArguments() {}

    static List<ArgSpec> ofCron() {
        return List.of(
                positional("FILE", /* required= */ true, "The crontab."),
                system(),
                flag(INHERIT_ENV, """
                        Pass the environment of this process to the jobs, except for Incumbent's settings. Use this \
                        in a container. Default: only the variables that cron would set."""),
                RunOptions.http());
    }

    static ArgSpec crontab() {
        return file(CRONTAB, "Also check this file for 'incumbent cron', and list the next runs of each job.");
    }

    static ArgSpec system() {
        return flag(SYSTEM, "Each line of the crontab has a user column, as in /etc/crontab and /etc/cron.d.");
    }

    public static CronOptions readCron(Invocation invocation) {
        return new CronOptions(
                Path.of(invocation.argument().orElseThrow()),
                invocation.has(SYSTEM),
                invocation.has(INHERIT_ENV),
                invocation.has(RunOptions.HTTP));
    }

    public static Optional<CronOptions> readCheck(Invocation invocation) {
        if (invocation.has(SYSTEM) && !invocation.has(CRONTAB)) {
            throw invocation.usageError("--system requires --crontab FILE.");
        }
        return invocation
                .option(CRONTAB, Path.class)
                .map(file -> new CronOptions(
                        file, invocation.has(SYSTEM), /* inheritEnvironment= */ false, /* http= */ false));
    }
}
