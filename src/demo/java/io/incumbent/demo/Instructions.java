package io.incumbent.demo;

import static io.incumbent.demo.TerminalOutput.seconds;

import io.incumbent.demo.TerminalOutput.Tone;
import io.incumbent.process.InstanceProcess;
import io.incumbent.process.LeadershipClient;
import io.incumbent.process.LeadershipView;
import java.time.Duration;
import java.util.Locale;
import java.util.Optional;

/** Prints a table of the instances and a list of commands to try, once a leader has been elected. */
final class Instructions {

    private static final String ROW_FORMAT = "  %-9s %-19s %-6s %-7s %-8s %-11s %-5s %s";

    private final DemoOptions options;
    private final DemoProcesses processes;
    private final TerminalOutput output;
    private final LeadershipClient client;

    Instructions(DemoOptions options, DemoProcesses processes, TerminalOutput output, LeadershipClient client) {
        this.options = options;
        this.processes = processes;
        this.output = output;
        this.client = client;
    }

    /**
     * Prints the instructions. The commands refer to the current leader, if there is one.
     *
     * @param lastLeader the last known leader, which is used if no instance currently reports that it is the leader
     */
    void print(Optional<Integer> lastLeader) {
        output.line("");
        output.line(
                Tone.BOLD, ROW_FORMAT.formatted("INSTANCE", "ID", "PORT", "PROBES", "PID", "ROLE", "TERM", "READY"));
        int leader = lastLeader.orElse(1);
        var maxFailover = options.ttl();
        for (int number : processes.instanceNumbers()) {
            var view = client.leadership(processes.instance(number).httpPort());
            printRow(number, view);
            if (view.filter(LeadershipView::isLeader).isPresent()) {
                leader = number;
                maxFailover = view.get().worstCaseFailover();
            }
        }
        output.line("  PORT: HTTP API. PROBES: health checks and metrics. READY: whether Kubernetes would route"
                + " requests to it.");
        printFaultCommands(processes.instance(leader), maxFailover);
        printApiCommands(processes.instance(leader));
        output.line("");
        output.line("Live events follow, as a client sees them. "
                + options.duration()
                        .map(length -> "The demo stops after %d s. ".formatted(length.toSeconds()))
                        .orElse("")
                + "Press Ctrl-C to stop everything.");
        output.line("The demo sends two signals (webhooks) per second and receives the leader's deliveries.");
        output.line("");
    }

    private void printRow(int number, Optional<LeadershipView> view) {
        var instance = processes.instance(number);
        var isLeader = view.filter(LeadershipView::isLeader).isPresent();
        var role = view.map(status -> status.role().name().toLowerCase(Locale.ROOT))
                .map(name -> name.equals("follower") ? "standby" : name)
                .orElse("no response");
        var term = view.filter(status -> status.term().isPresent())
                .map(status -> Long.toString(status.term().getAsLong()))
                .orElse("-");
        var ready = client.ready(instance.managementPort())
                .map(isReady -> isReady ? "yes" : "no")
                .orElse("?");
        output.line(
                isLeader ? Tone.GOOD : Tone.PLAIN,
                ROW_FORMAT.formatted(
                        number,
                        view.map(LeadershipView::instance).orElse("?"),
                        instance.httpPort(),
                        instance.managementPort(),
                        instance.pid(),
                        role,
                        term,
                        ready));
    }

    private void printFaultCommands(InstanceProcess leader, Duration maxFailover) {
        boolean singleInstance = processes.size() == 1;
        long pid = leader.pid();
        long freezeSeconds = options.ttl().plusSeconds(2).toSeconds();
        output.line("");
        output.line(
                Tone.BOLD,
                "Try these in another terminal (after a failover, the new leader's PID and port appear below):");
        printCommand(
                "kill -9 " + pid,
                singleInstance
                        ? "Kill the leader. It restarts and becomes the leader again when its old lease expires:"
                        : "Kill the leader. There is a new leader within %s:".formatted(seconds(maxFailover)));
        printCommand(
                "kill " + pid,
                singleInstance
                        ? "Shut it down gracefully. It restarts and immediately becomes the leader again:"
                        : "Shut it down gracefully. A standby takes over immediately:");
        printCommand(
                "kill -STOP %d; sleep %d; kill -CONT %d".formatted(pid, freezeSeconds, pid),
                singleInstance
                        ? "Freeze it until its lease expires. There is no leader in the meantime:"
                        : "Freeze it until its lease expires. A standby takes over, and the former leader resumes"
                                + " as a standby:");
        printCommand(
                "touch " + shellQuote(processes.outageTrigger().toString()),
                "Stop PostgreSQL for %d s. %s:"
                        .formatted(
                                options.outageDuration().toSeconds(),
                                options.ridesThroughDatabaseOutage()
                                        ? "The leader rides through the outage and keeps its term"
                                        : "This TTL is too short to ride through, so there is no leader"));
    }

    private void printApiCommands(InstanceProcess leader) {
        var url = "http://127.0.0.1:" + leader.httpPort();
        if (processes.size() > 1) {
            printCommand(
                    "curl -sS -X POST -H 'Authorization: Bearer %s' %s/leadership/step-down; echo"
                            .formatted(DemoProcesses.OPERATOR_TOKEN, url),
                    "Make the leader step down (switchover):");
        }
        printCommand(
                url,
                "Open the web UI in a browser, and sign in with the token %s:".formatted(DemoProcesses.OPERATOR_TOKEN));
        printCommand(
                "curl -sS %s/leadership; echo".formatted(url), "Show the current leader. You can query any instance:");
        printCommand(
                "curl -sS %s/leadership/history; echo".formatted(url), "List past leaders and why each term ended:");
        printCommand(
                "curl -sS %s/signals -H 'Idempotency-Key: mine-1' -d '{\"side\": \"sell\"}'; echo".formatted(url),
                "Send a signal. Only the leader accepts it. If you send it again, it is reported as a duplicate:");
        printCommand(
                "curl -sS '%s/signals?limit=3'; echo".formatted(url),
                "List the most recent signals and their delivery status:");
        printCommand(
                "curl -sSi http://127.0.0.1:%d/q/health/ready; echo".formatted(leader.managementPort()),
                "Call the readiness probe. The leader returns HTTP 200, and standbys return HTTP 503:");
        printCommand(
                "grep -h leadership %s/instance-*.log"
                        .formatted(shellQuote(processes.logs().directory().toString())),
                "Show the leadership changes in the instance logs:");
    }

    /**
     * Prints the description and the command on separate lines. A trailing comment would break copy and paste, because
     * interactive zsh treats it as arguments.
     */
    private void printCommand(String command, String description) {
        output.line(Tone.DIM, "  " + description);
        output.line("    " + command);
    }

    /** Quotes arbitrary text as a single shell word. */
    private static String shellQuote(String text) {
        return "'" + text.replace("'", "'\\''") + "'";
    }
}
