package io.incumbent.cli.syntax;

import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The commands and their help text, in the order in which the top-level help lists them. After changing the text, run
 * {@code make generate} to update {@code docs/reference/cli.md}.
 */
public enum Command {
    RUN(Group.SETUP, "Run a program only while this instance is the leader.", """
            The program is stopped before another instance can take over. It receives the current term (the fencing \
            token) in INCUMBENT_TERM. Everything after the program name is passed to it unchanged. Requires Linux.

            This command reads its settings from --config and from environment variables, such as \
            INCUMBENT_DATABASE_URL and INCUMBENT_REDIS_HOSTS. It ignores configuration files in the working \
            directory. Give each program its own group, with --group or INCUMBENT_ELECTION_GROUP.

            If the program exits on its own and --restart is not set, Incumbent exits with the same code (except that \
            192 becomes 255), or with 128 + N if the program was killed by OS signal N.""", """
            incumbent run --group bot -- python3 bot.py
            incumbent run --once --group backup --expect-every @daily -- /opt/backup"""),
    CRON(Group.SETUP, "Run the jobs of a crontab while this instance is the leader.", """
            Start this command with the same file and group on every host. Each run starts at most once, on the \
            leader, and is recorded with its output. The file has the format of crontab(5), and is reloaded when it \
            changes. Requires Linux.
            On SIGTERM, the leader keeps starting jobs, and hands over as soon as none is running. A second SIGTERM \
            stops them.
            Like 'incumbent run', this command reads its settings from --config and from environment variables.""", """
            incumbent cron --group cron /etc/incumbent/crontab
            incumbent cron --group cron --system /etc/incumbent/crontab"""),
    CHECK(Group.SETUP, "Check the configuration, the stores and the delivery targets.", """
            This command uses the same settings as an instance. It prints a checklist with a fix for each failure, \
            and the effective settings with secrets redacted. It changes nothing and does not join the election.""", """
            incumbent check
            incumbent check --config /etc/incumbent.env --config /etc/shop.env --json"""),
    MIGRATE(
            Group.SETUP,
            "Apply database migrations and exit.",
            """
            This command uses the same settings as an instance, but does not join the election or serve HTTP. If the \
            schema is owned by a separate PostgreSQL role, run the command as that role before the first start and \
            before each upgrade.""",
            "INCUMBENT_DATABASE_USERNAME=incumbent_owner incumbent migrate"),
    RETIRE(Group.SETUP, "Stop monitoring a group that is no longer used.", """
            Stop the group's instances first, and name it with --group. This command connects to PostgreSQL with the \
            same settings as an instance. The history, terms, runs and signals are kept, and the group is monitored \
            again if it starts.""", """
            incumbent retire --group backup --reason 'replaced by snapshots'"""),
    STATUS(Group.INSPECT, "Show the current leader, or why there is none.", """
            Repeat --url to check whether several instances agree on the leader.

            """ + Command.DATABASE_FALLBACK, """
            incumbent status
            incumbent status --url web-1:8080 --url web-2:8080 --token-file viewer.txt"""),
    INSTANCES(Group.INSPECT, "List the instances and whether each can take over.", Command.DATABASE_FALLBACK, """
            incumbent instances
            incumbent instances -o json"""),
    HISTORY(
            Group.INSPECT,
            "List past leaders, why each term ended, and outages.",
            """
            The newest entry comes first.

            """ + Command.DATABASE_FALLBACK,
            """
            incumbent history --limit 5
            incumbent history --from 24h --reason expired"""),
    RUNS(Group.JOBS, "List the runs of jobs, including missed and skipped runs.", """
            The run that was due last comes first. The list covers 'incumbent cron', 'incumbent run --once' and \
            schedules. The result 'unsuccessful' stands for failed, timed_out, interrupted, unknown and missed.""", """
            incumbent runs --from 12h --result unsuccessful
            incumbent runs backup --limit 5"""),

    LOGS(Group.JOBS, "Print the output of a run.", """
            The last 64 kB that the job printed go to standard output, and a summary of the run goes to standard \
            error. Only 'incumbent cron' stores output. Over HTTP, this command always needs a viewer's token.""", """
            incumbent logs 1042
            incumbent logs backup"""),

    JOBS(Group.JOBS, "List crontab jobs, or run, suspend or resume one.", """
            Without an action, lists the jobs of 'incumbent cron', those that have failed or are overdue first. The \
            actions are audited, and require the operator role over HTTP:
              run      Start the job now, even if it is suspended. The run is missed
                       if no leader starts it within five minutes.
              suspend  Skip the job's scheduled runs, and stop alerting for it.
                       Requires --reason. A run in progress continues.
              resume   End the suspension. Skipped runs are not repeated.""", """
            incumbent jobs
            incumbent jobs run backup --reason 'disk space freed'
            incumbent jobs suspend backup --for 2h --reason 'database upgrade'"""),

    GROUPS(Group.MONITOR, "List every group and job in the database.", """
            Groups that need attention come first. This command needs only the PostgreSQL settings.""", """
            incumbent groups
            incumbent groups --check -o json"""),
    OBSERVE(
            Group.MONITOR,
            "Serve a web page and metrics for every group and job.",
            """
            The page is on port 8080, and the metrics are at /q/metrics on port 9000. The observer never joins an \
            election and needs no Redis. It only reads from PostgreSQL, unless an operator runs, suspends or resumes a \
            job.

            An instance uses the same two ports. On a host that runs one, change both, as in the example.""",
            "QUARKUS_MANAGEMENT_PORT=9010 incumbent observe --port 8090"),
    STEP_DOWN(
            Group.MANAGE,
            "Hand over leadership to any standby (switchover).",
            """
            The leader steps down only after a standby has agreed to take over, and prefers the standby with the \
            highest priority. If none agrees, the leader is unchanged. The command returns as soon as the successor \
            has claimed its term. If the successor fails first, the former leader can be elected again.
            A leader of 'incumbent cron' hands over at the first moment when no job is running, unless you add \
            --force.""",
            "incumbent step-down --for 10m --reason 'kernel upgrade'"),
    TRANSFER(Group.MANAGE, "Transfer leadership to the specified instance.", """
            The leader steps down only after that instance has agreed to take over. If it does not, the leader is \
            unchanged. The command returns as soon as the instance has claimed its term.

            If INCUMBENT_ELECTION_FAILBACK_DELAY is set, leadership moves to an instance of higher priority after \
            that delay. To prevent this, run 'incumbent cordon' for that instance.""", "incumbent transfer web-1"),
    PAUSE(Group.MANAGE, "Pause automatic failover (maintenance mode).", """
            If the leader crashes, there is no leader until you run 'incumbent resume'. A graceful shutdown, \
            step-down or transfer still hands over leadership as usual, but there is no failback. A pause does not \
            suspend a job, unless its last invocation crashed. For a job of a crontab, use \
            'incumbent jobs suspend'.""", """
            incumbent pause --reason 'network maintenance'"""),
    RESUME(Group.MANAGE, "Resume automatic failover.", """
            Ends the maintenance mode that 'incumbent pause' started.""", "incumbent resume"),
    CORDON(
            Group.MANAGE,
            "Mark an instance as ineligible for election.",
            """
            If the instance is the current leader, it remains the leader.

            A restarted instance, like the next run of a job, has a new ID and is not cordoned. To exclude an \
            instance permanently, set INCUMBENT_INSTANCE_ELIGIBLE=false.""",
            "incumbent cordon web-1 --reason 'failing disk'"),
    UNCORDON(Group.MANAGE, "Make an instance eligible for election again.", """
            This also ends the cooldown that 'incumbent step-down --for' started, and the backoff after failed \
            work or health checks.""", "incumbent uncordon web-1"),
    SIGNALS(Group.QUEUE, "List signals (stored webhooks), or show one of them.", """
            Without an ID, lists the signals that match all of the filters, newest first. With an ID, shows that \
            signal with its recent attempts and its body.

            --where compares strings exactly and numbers by value. In the pointer, * stands for any element of an \
            array. A body that is not JSON never matches.""", """
            incumbent signals --status dead --source github
            incumbent signals --received-after 2h --where /data/object/customer=cus_007
            incumbent signals 019aa5d0-7c1e-7d3a-9f00-3b1c0d5e6f70"""),
    QUEUE(Group.QUEUE, "Show the queue, pause or resume delivery, or delete signals.", """
            Without an action, shows how many signals are in each state. Each count is capped at 10,000. The actions \
            require the operator role:

              pause   Stop delivering the signals of --source, or of all sources.
                      Webhooks are still accepted.
              resume  End the pause of --source, or the pause of all sources. The
                      latter leaves the pauses of single sources in place.
              delete  Erase the signal with an ID or a key, or all signals that match
                      the filters. Their keys are kept, to recognize duplicates.""", """
            incumbent queue
            incumbent queue pause --source shop --reason 'bad release'
            incumbent queue delete --status dead --source shop --dry-run"""),
    RETRY(Group.QUEUE, "Queue one or many signals for delivery.", """
            Retries the signal with an ID or a key, or all signals that match the filters, oldest first. Their status \
            must be FAILED, DEAD (dead-lettered) or COMPLETED. A COMPLETED signal is delivered again.

            A bulk retry that can match COMPLETED signals requires the operator role, and must include \
            --completed-after, --received-after, --key, --where or --header. If the command is interrupted, repeat \
            it to continue.""", """
            incumbent retry 019aa5d0-7c1e-7d3a-9f00-3b1c0d5e6f70
            incumbent retry --status dead --source github --received-after 2h
            incumbent retry --where /data/object/customer=cus_007 --dry-run
            incumbent retry --source shop --completed-after 1h --reason 'bad release'"""),
    SMOKE_TEST(Group.OTHER, "Test a Helm release from inside the Kubernetes cluster.", """
            The Helm chart runs this command in its own pod. NAME is one of:

              one-endpoint     The Service routes to exactly one pod, the leader.
                               Requires permission to list EndpointSlices.
              signed-signal    An authenticated webhook is accepted.
              unsigned-signal  An unauthenticated webhook is rejected and not stored.
              failover         Deletes the leader's pod and waits for a new leader.
                               Requires permission to list EndpointSlices and to
                               delete pods.
              upgrade          The new version's work runs without failing. Requires
                               permission to list pods and their controllers.
              settings         An instance could start with these settings. No store
                               is contacted.

            Each webhook test stores one signal with a key that starts with 'smoke-test-'. It is delivered like any \
            other signal.

            Environment variables:
              SMOKE_TEST_SERVICE        The name of the Service.
              SMOKE_TEST_NAMESPACE      Its namespace. Default: the pod's namespace.
              SMOKE_TEST_PORT           Its port. Default: 8080.
              SMOKE_TEST_TIMEOUT        The time limit, at most 1h. Default: 60s.
              SMOKE_TEST_SECRETS        The release's webhook signing secrets.
              SMOKE_TEST_BEARER_TOKENS  The release's webhook bearer tokens.
              SMOKE_TEST_SELECTOR       For upgrade, the labels of the workload and pods.
              SMOKE_TEST_STABLE_TIME    For upgrade, how long the work must run.
                                        Default: 30s.
              SMOKE_TEST_OPTIONAL       For settings, the variables and directories that
                                        may not exist yet.

            The last two tests need no Service. The upgrade test connects to SMOKE_TEST_PORT on each pod.

            The webhook tests require either the secrets or the tokens, but not both. The file that --config \
            specifies can also set these variables.""", """
            SMOKE_TEST_SERVICE=incumbent incumbent smoke-test one-endpoint"""),
    COPY_TO(
            Group.OTHER,
            "Copy the native binary for use in any container image.",
            """
            DIRECTORY/incumbent then runs with any C library or none, and as any user. An init container uses this \
            command to fill a volume.""",
            "incumbent copy-to /.incumbent"),
    COMPLETION(Group.OTHER, "Print the completion script for bash and zsh.", """
            Source the script to enable completion in the current shell.""", "source <(incumbent completion)"),
    VERSION(Group.OTHER, "Print the version.", """
            To see the version of each running instance, use 'incumbent instances'.""", "incumbent version"),
    HELP(Group.OTHER, "Show the help for a command.", """
            Without a command, shows the list of commands.""", "incumbent help step-down");

    /** The sections of the command list. */
    public enum Group {
        SETUP("Set up and run"),
        INSPECT("Inspect the election"),
        JOBS("Inspect and manage jobs"),
        MONITOR("Monitor all groups"),
        MANAGE("Manage the election"),
        QUEUE("Manage the signal queue"),
        OTHER("Other commands");

        final String heading;

        Group(String heading) {
            this.heading = heading;
        }
    }

    static final String DATABASE_FALLBACK = """
            If you do not specify --url and no local instance of the group serves HTTP, as with 'incumbent run' or \
            'incumbent cron' without --http, this command uses PostgreSQL instead. Use the same settings as that \
            process, including its group. A command that only reads needs no group if the database has just one.""";

    private static final String JOB_SOURCE = """
            If you do not specify --url, this command uses PostgreSQL if the settings name a database, and otherwise \
            the local instance. Through PostgreSQL, it covers all groups unless the settings or --group name one.""";

    public final Group group;

    /** One sentence, which also appears in the list of commands. */
    final String summary;

    /** The rest of the description. Long lines are wrapped when they are printed. */
    final String details;

    /** Example command lines, one per line. */
    public final String examples;

    Command(Group group, String summary, String details, String examples) {
        this.group = group;
        this.summary = summary;
        this.details = details;
        this.examples = examples;
    }

    public static Optional<Command> named(String name) {
        return Stream.of(values())
                .filter(command -> command.commandName().equals(name))
                .findFirst();
    }

    /** Returns the name that the user types. */
    public String commandName() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /** Returns the text between the usage line and the options in the help. */
    String description() {
        var target = switch (group) {
            case MANAGE -> "\n\n" + DATABASE_FALLBACK;
            case JOBS -> "\n\n" + JOB_SOURCE;
            case SETUP, INSPECT, MONITOR, QUEUE, OTHER -> "";
        };
        return summary + "\n\n" + details + target;
    }
}
