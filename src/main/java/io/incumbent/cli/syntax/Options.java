package io.incumbent.cli.syntax;

import static io.incumbent.cli.syntax.ArgSpecs.choiceBuilder;
import static io.incumbent.cli.syntax.ArgSpecs.duration;
import static io.incumbent.cli.syntax.ArgSpecs.file;
import static io.incumbent.cli.syntax.ArgSpecs.flag;
import static io.incumbent.cli.syntax.ArgSpecs.integer;
import static io.incumbent.cli.syntax.ArgSpecs.option;
import static io.incumbent.cli.syntax.ArgSpecs.positional;
import static io.incumbent.cli.syntax.ArgSpecs.positionals;
import static io.incumbent.cli.syntax.ArgSpecs.text;
import static io.incumbent.cli.syntax.ArgSpecs.time;

import io.incumbent.cli.http.InstanceTls;
import io.incumbent.election.Term;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.OptionSpec;

/** Declares the arguments and options of each command. */
public final class Options {

    public static final String CONFIG = "--config";
    public static final String GROUP = "--group";
    public static final String PORT = "--port";
    public static final String URL = "--url";
    public static final String TOKEN_FILE = "--token-file";
    public static final String CA_FILE = InstanceTls.CA_FILE_OPTION;
    public static final String JSON = "--json";
    public static final String OUTPUT = "--output";
    public static final String ALL = "--all";
    public static final String CHECK = "--check";
    public static final String QUIET = "--quiet";

    public static final String REASON = "--reason";
    public static final String FOR = "--for";
    public static final String TERM = "--term";
    public static final String STALE_AFTER = "--stale-after";
    public static final String INSTANCE = "--instance";
    public static final String FROM = "--from";
    public static final String TO = "--to";
    public static final String LIMIT = "--limit";
    public static final String CURSOR = "--cursor";
    public static final String STATUS = "--status";
    public static final String SOURCE = "--source";
    public static final String KEY = "--key";
    public static final String ERROR = "--error";
    public static final String EXACT_ERROR = "--exact-error";
    public static final String RECEIVED_AFTER = "--received-after";
    public static final String RECEIVED_BEFORE = "--received-before";
    public static final String COMPLETED_AFTER = "--completed-after";
    public static final String COMPLETED_BEFORE = "--completed-before";
    public static final String WHERE = "--where";
    public static final String HEADER = "--header";
    public static final String COUNT = "--count";
    public static final String DRY_RUN = "--dry-run";
    public static final String FORCE = "--force";
    public static final String YES = "--yes";

    public static final int DEFAULT_LIMIT = 20;
    private static final int MAX_LIMIT = 1000;
    private static final int MAX_PORT = 65_535;

    static final String TIME_FORMAT =
            " TIME is a timestamp, such as 2026-01-31T08:00:00Z, or a duration before now, such as 2h.";

    private Options() {}

    /** Returns the options for starting an instance. */
    static List<ArgSpec> ofInstance() {
        return List.of(
                config(),
                group(),
                integer(PORT, "PORT", 0, MAX_PORT, "Serve the HTTP API on this port. Default: 8080."),
                help(),
                OptionSpec.builder("-V", "--version")
                        .versionHelp(true)
                        .description("Print the version and exit.")
                        .build());
    }

    static List<ArgSpec> of(Command command) {
        var all = new ArrayList<>(specificTo(command));
        if (List.of(Command.Group.INSPECT, Command.Group.JOBS, Command.Group.MANAGE, Command.Group.QUEUE)
                .contains(command.group)) {
            all.addAll(connection());
            all.addAll(output());
        } else if (command == Command.CHECK || command == Command.GROUPS) {
            all.addAll(output());
        }
        all.add(config());
        if (command.group != Command.Group.MONITOR) {
            all.add(group());
        }
        all.add(help());
        return all;
    }

    private static List<ArgSpec> specificTo(Command command) {
        return switch (command) {
            case RUN -> RunOptions.all();
            case CRON -> CronArguments.ofCron();
            case CHECK ->
                List.of(
                        flag(ALL, "Also list the settings that have their default value."),
                        CronArguments.crontab(),
                        CronArguments.system());
            case STATUS -> List.of(flag(QUIET, """
                        Check the health of the local instance and print nothing, for container health checks. Exits \
                        with code 0 if it is healthy, whether leader or standby, and 1 if it is not. Can be combined \
                        only with --config and --group."""));
            case INSTANCES -> List.of(duration(STALE_AFTER, Duration.ofMillis(1), Duration.ofDays(365), """
                        Treat an instance as stale if its last heartbeat is older than this. Default: the instance's \
                        own setting."""));
            case HISTORY -> history();
            case RUNS -> JobArguments.ofRuns();
            case LOGS -> JobArguments.ofLogs();
            case JOBS -> JobArguments.ofJobs();
            case GROUPS -> List.of(flag(CHECK, "Exit with code 2 if any group needs attention."));
            case OBSERVE -> List.of(integer(PORT, "PORT", 0, MAX_PORT, "Serve the page on this port. Default: 8080."));
            case STEP_DOWN -> List.of(reason(), duration(FOR, Duration.ZERO, Duration.ofDays(1), """
                    Keep the former leader ineligible for this long, such as 10m (at most 24h), even if the new leader \
                    crashes. The cooldown applies only once a successor has taken over. To end it early, run \
                    'incumbent uncordon'."""), term(), force());
            case TRANSFER -> List.of(instance(), reason(), term(), force());
            case PAUSE, RESUME, RETIRE -> List.of(reason());
            case CORDON, UNCORDON -> List.of(instance(), reason());
            case SIGNALS -> SignalArguments.ofSignals();
            case QUEUE -> SignalArguments.ofQueue();
            case RETRY -> SignalArguments.ofRetry();
            // The command validates the name, so that its error can list the tests.
            case SMOKE_TEST -> List.of(positionals("NAME", "The test to run."));
            case COPY_TO -> List.of(positional("DIRECTORY", /* required= */ true, "The directory to write to."));
            case HELP -> List.of(positional("COMMAND", /* required= */ false, "The command to show the help for."));
            case MIGRATE, COMPLETION, VERSION -> List.of();
        };
    }

    private static List<ArgSpec> history() {
        return List.of(
                text(INSTANCE, "INSTANCE", "Show only the terms of this instance, and the outages that followed them."),
                text(REASON, "REASON", "Show only entries with this value in the REASON column."),
                time(FROM, "Show only entries that had not ended by this time." + TIME_FORMAT),
                time(TO, "Show only entries that began before this time."),
                limit(),
                cursor());
    }

    private static List<ArgSpec> connection() {
        return List.of(
                OptionSpec.builder(URL)
                        .paramLabel("URL")
                        .type(List.class)
                        .auxiliaryTypes(String.class)
                        .description("""
                                The URL of an instance. Without a scheme, as in localhost:8081, HTTP is assumed. \
                                Default: the local instance.""")
                        .build(),
                file(TOKEN_FILE, """
                        Authenticate with the first token in FILE. Default: the local instance's operator token file, \
                        when run on its host or in its pod."""),
                file(CA_FILE, """
                        Verify an HTTPS instance against the CA certificates in this PEM file. Default: the system's \
                        CAs."""));
    }

    private static List<ArgSpec> output() {
        return List.of(
                choiceBuilder(OUTPUT, "FORMAT", "The output format", List.of("text", "json"))
                        .names("-o", OUTPUT)
                        .build(),
                flag(JSON, "The same as -o json."));
    }

    private static OptionSpec config() {
        return ArgSpecs.files(CONFIG, """
                Read settings from this properties or .env file. If the option is repeated, later files take \
                precedence. Environment variables override all files.""");
    }

    private static OptionSpec group() {
        return option(
                GROUP,
                "NAME",
                String.class,
                OptionValues::group,
                "The election group. Takes precedence over INCUMBENT_ELECTION_GROUP and all files.");
    }

    private static OptionSpec help() {
        return OptionSpec.builder("-h", "--help")
                .usageHelp(true)
                .description("Show this help and exit.")
                .build();
    }

    private static ArgSpec instance() {
        return positional(
                "INSTANCE", /* required= */ true, "The name or ID of the instance, or a unique prefix of the ID.");
    }

    static OptionSpec reason() {
        return text(REASON, "TEXT", "A reason to record with the command.");
    }

    private static OptionSpec force() {
        return flag(FORCE, """
                Do not wait for an application session beyond its stop timeout plus one validity period. Its work \
                can then overlap with that of the next leader. For 'incumbent cron', stop the running jobs instead of \
                waiting for them.""");
    }

    private static OptionSpec term() {
        return option(
                TERM,
                "TERM",
                Long.class,
                text -> OptionValues.integer(text, 1, Term.MAX_NUMBER),
                "Do nothing if this term has already ended. This makes the command safe to repeat.");
    }

    static OptionSpec limit() {
        return integer(LIMIT, "N", 1, MAX_LIMIT, "Show at most N entries (up to 1000). Default: 20.");
    }

    static OptionSpec cursor() {
        return text(CURSOR, "CURSOR", "Show the next page. The previous page prints the value to use.");
    }
}
