package io.incumbent.cli;

import io.incumbent.cli.client.ApiClient;
import io.incumbent.cli.client.CommandFailure;
import io.incumbent.cli.client.ElectionDatabase;
import io.incumbent.cli.client.ElectionSource;
import io.incumbent.cli.client.HttpJobSource;
import io.incumbent.cli.client.InstanceNames;
import io.incumbent.cli.client.LocalInstance;
import io.incumbent.cli.command.InspectCommands;
import io.incumbent.cli.command.JobCommands;
import io.incumbent.cli.command.OperatorCommands;
import io.incumbent.cli.command.QueueCommands;
import io.incumbent.cli.command.SignalCommands;
import io.incumbent.cli.http.Listener;
import io.incumbent.cli.syntax.Command;
import io.incumbent.cli.syntax.CommandTree;
import io.incumbent.cli.syntax.ExitCode;
import io.incumbent.cli.syntax.Invocation;
import io.incumbent.cli.syntax.JobArguments;
import io.incumbent.cli.syntax.Options;
import io.incumbent.platform.logging.LogText;
import java.util.List;
import java.util.function.ToIntFunction;
import picocli.CommandLine.ParameterException;

/** Chooses the instance or the database on which a command acts, and runs the command there. */
record CommandTarget(Invocation invocation) {

    /**
     * Runs the command over HTTP. Without --url, returns an action that needs PostgreSQL instead in two cases: the
     * local instance may use a different database than the settings name, or there is no local instance.
     */
    Action choose() {
        var clients = ApiClient.all(invocation);
        if (invocation.urls().isEmpty()) {
            if (changesState() && LocalInstance.hasInstanceSettings()) {
                requireGroupName();
            }
            var listener = clients.getFirst().listener();
            if (listener instanceof Listener.Instance instance && !LocalInstance.hasSameDatabaseSettings(instance)) {
                return new Action.VerifyInstance(reportingErrors(invocation, this::verifyAndRun));
            }
            if (listener instanceof Listener.Unusable unusable && isNoInstance(unusable) && canUseDatabase()) {
                if (invocation.command().group == Command.Group.MANAGE) {
                    requireGroupName();
                    LocalInstance.requireIndependenceOfWorkingDirectory();
                }
                return new Action.QueryDatabase(reportingErrors(invocation, this::runOnDatabase));
            }
        }
        return new Action.Exit(runOverHttp(clients));
    }

    /** Like {@link #choose}, but prefers PostgreSQL, which has the jobs of all groups and needs no token. */
    Action chooseForJobs() {
        boolean readOnly = JobArguments.action(invocation).isEmpty();
        boolean isLocal = invocation.urls().isEmpty();
        if (isLocal && LocalInstance.hasInstanceSettings() && canUseDatabase()) {
            if (!readOnly) {
                LocalInstance.requireIndependenceOfWorkingDirectory();
            }
            return new Action.QueryJobs(
                    reportingErrors(invocation, database -> new JobCommands(invocation, database).run()), readOnly);
        }
        var clients = ApiClient.all(invocation);
        if (isLocal && clients.getFirst().listener() instanceof Listener.Unusable unusable && isNoInstance(unusable)) {
            throw new CommandFailure(
                    ExitCode.UNREACHABLE,
                    ("this command needs the PostgreSQL settings. Specify them as in --config /etc/incumbent.env, or"
                                    + " specify an instance with --url. No local instance serves HTTP: %s")
                            .formatted(unusable.reason()));
        }
        return new Action.Exit(runOverHttp(clients));
    }

    /** {@code incumbent run} need not listen, so the port may be closed, or belong to another program or group. */
    private static boolean isNoInstance(Listener.Unusable listener) {
        return switch (listener.kind()) {
            case NO_RESPONSE, OTHER_GROUP, OTHER_PROGRAM -> true;
            case ACCESS_DENIED, INSTANCE_ERROR -> false;
        };
    }

    /** Queue commands need an instance. With --ca-file, falling back to PostgreSQL would hide a certificate error. */
    private boolean canUseDatabase() {
        return invocation.command().group != Command.Group.QUEUE && !invocation.has(Options.CA_FILE);
    }

    /** Wraps a command that runs after Quarkus has started, and therefore outside the {@link Dispatcher}. */
    static <T> ToIntFunction<T> reportingErrors(Invocation invocation, ToIntFunction<T> command) {
        return database -> {
            try {
                return command.applyAsInt(database);
            } catch (ParameterException e) {
                return CommandTree.reportUsageError(e, invocation.err());
            } catch (CommandFailure e) {
                invocation.warn(ApiClient.withCommandNames(e.reason()));
                return e.exitCode();
            }
        };
    }

    private boolean changesState() {
        var command = invocation.command();
        return command.group == Command.Group.MANAGE
                || command == Command.RETRY
                || (command == Command.QUEUE && invocation.argument().isPresent());
    }

    /** Several services can share their settings, so the local instance need not be the one that the user means. */
    private static void requireGroupName() {
        if (LocalInstance.group().isEmpty()) {
            throw new CommandFailure(
                    ExitCode.UNREACHABLE,
                    "the settings name no group. To make this change, specify the group with --group, or an"
                            + " instance with --url.");
        }
    }

    /** Uses the local instance only if its heartbeat shows that it uses this very database, and not a copy. */
    private int verifyAndRun(ElectionDatabase database) {
        var clients = ApiClient.all(invocation);
        if (!clients.getFirst().instance().hasDetails() && canUseDatabase()) {
            return runOnDatabase(database); // The instance is behind a proxy or a container's published port.
        }
        var id = clients.getFirst().leadership().path("instance").asText();
        if (new InstanceNames(database.instancesOf(clients.getFirst().group())).hasHeartbeat(id)) {
            return runOverHttp(clients);
        }
        if (canUseDatabase()) {
            return runOnDatabase(database);
        }
        throw new CommandFailure(
                ExitCode.FAILURE,
                ("The local instance %s does not use the database that the settings name. Use the same settings as"
                                + " the instance, or specify an instance with --url.")
                        .formatted(LogText.oneLine(id)));
    }

    private int runOverHttp(List<ApiClient> clients) {
        var first = clients.getFirst();
        return switch (invocation.command()) {
            case STATUS, INSTANCES, HISTORY -> new InspectCommands(invocation).runOverHttp(clients);
            case STEP_DOWN, TRANSFER, PAUSE, RESUME, CORDON, UNCORDON -> new OperatorCommands(invocation, first).run();
            case SIGNALS -> new SignalCommands(invocation, first).signals();
            case RETRY -> new SignalCommands(invocation, first).retry();
            case QUEUE -> new QueueCommands(invocation, first, System.in).run();
            case RUNS, LOGS, JOBS -> new JobCommands(invocation, new HttpJobSource(first)).run();
            case RUN, CRON, CHECK, MIGRATE, RETIRE, GROUPS, OBSERVE, SMOKE_TEST, COPY_TO, COMPLETION, VERSION, HELP ->
                throw new IllegalStateException(invocation.command() + " does not connect to an instance");
        };
    }

    private int runOnDatabase(ElectionSource database) {
        if (invocation.command().group == Command.Group.INSPECT) {
            return new InspectCommands(invocation).run(database);
        }
        var _ = database.status(); // Fails if the group does not exist.
        return new OperatorCommands(invocation, database).run();
    }
}
