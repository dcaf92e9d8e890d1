package io.incumbent.process.outages;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.incumbent.process.InstanceCluster;
import io.incumbent.process.InstanceProcess;
import io.incumbent.process.OperatorCli;
import io.incumbent.process.sessions.ApplicationProcess;
import io.incumbent.process.sessions.ClientLanguage;
import io.incumbent.stores.ProcessGroup;
import io.incumbent.stores.TcpProxy;
import io.incumbent.stores.Zone;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** An instance and its work. The runtime directory and the work log survive restarts. */
final class WorkHost implements AutoCloseable {

    enum Work {
        PROGRAM,
        SESSION,
        JOB
    }

    /** Reports SIGTERM but keeps working until SIGKILL, which is the worst case for an overlap. */
    static final String SCRIPT = """
            report() { echo "$1 $INCUMBENT_TERM $(date +%s%6N)" >>"$WORK_LOG"; }
            trap 'report stopping' TERM
            report started
            until [ -e "$WORK_LOG.done" ]; do report step; sleep 0.1; done
            """;

    final InstanceCluster cluster;

    private final ProcessGroup processes;
    private final Optional<Zone> zone;
    private final List<String> runOptions;
    private final Work work;
    private final Path workLog;
    private final Path socket;
    private final Path tokens;
    private final List<InstanceProcess> instances = new ArrayList<>();
    private final List<TcpProxy> forwards = new ArrayList<>();
    private Optional<Process> application = Optional.empty();

    /** Creates a host on this machine's network, or in a zone, which also gives the instance its name. */
    WorkHost(
            ProcessGroup processes,
            Work work,
            Map<String, String> groupSettings,
            Optional<Zone> zone,
            String... runOptions)
            throws IOException {
        this.processes = processes;
        this.zone = zone;
        this.work = work;
        this.runOptions = List.of(runOptions);
        var directory = Files.createTempDirectory(processes.directory(), "");
        this.workLog =
                Files.createFile(directory.resolve(zone.map(Zone::toString).orElse("host-" + directory.getFileName())));
        this.socket = directory.resolve("s");
        this.tokens = Files.writeString(directory.resolve("tokens"), "token-of-an-operator\n");
        var settings = new HashMap<>(groupSettings);
        zone.ifPresent(name -> settings.put("INCUMBENT_INSTANCE_NAME", name.toString()));
        zone.ifPresent(name -> settings.put("INCUMBENT_ELECTION_HOSTNAME", name.toString()));
        settings.put("INCUMBENT_INSTANCE_RUNTIME_DIRECTORY", directory.toString());
        settings.put("INCUMBENT_ACCESS_OPERATORS_FILE", tokens.toString());
        this.cluster = InstanceCluster.of(settings, zone.map(Zone::wrapper).orElse(List.of()));
    }

    /** Starts the instance, and the application unless it is still running. */
    void start() throws IOException {
        instances.add(work == Work.SESSION ? startWithSession() : startWithProgram());
        if (zone.isPresent()) {
            forwards.add(zone.get().forward(instance().httpPort()));
        }
    }

    private InstanceProcess startWithProgram() throws IOException {
        var arguments = new ArrayList<>(List.of("run", "--http"));
        arguments.addAll(runOptions);
        if (work == Work.JOB) {
            arguments.addAll(List.of("--once", "--window=1s"));
        }
        arguments.addAll(List.of("--", "sh", "-c", SCRIPT));
        return cluster.run(Map.of("WORK_LOG", workLog.toString()), arguments.toArray(String[]::new));
    }

    private InstanceProcess startWithSession() throws IOException {
        var settings = Map.of("INCUMBENT_APPLICATION_SOCKET", socket.toString(), "STOP_MILLIS", "500");
        if (application.isEmpty()) {
            application = Optional.of(processes.start(ClientLanguage.JAVA.command(processes), settings, workLog));
        }
        return cluster.start(settings);
    }

    /** Kills the instance together with its work, as a power failure would. */
    void powerOff() {
        var descendants = ProcessHandle.of(instance().pid()).stream()
                .flatMap(ProcessHandle::descendants)
                .toList();
        instance().kill();
        descendants.forEach(ProcessHandle::destroyForcibly);
        application.ifPresent(Process::destroyForcibly);
        application = Optional.empty();
        instance().awaitExit();
    }

    /** Requests a transfer of leadership to this instance. The request may be rejected. */
    void requestLeadership() throws IOException {
        new OperatorCli(cluster, instance(), tokens).capture("transfer", cluster.id(instance()));
    }

    void awaitStarted() {
        cluster.awaitView(instance());
    }

    boolean isLeader() {
        return cluster.isLeader(instance());
    }

    /** Returns the instance's term if it reports that it is the leader. */
    Optional<Long> leaderTerm() {
        return cluster.term(instance());
    }

    JsonNode status() {
        return cluster.client().getJson(instance().httpPort(), "/status").orElse(MissingNode.getInstance());
    }

    InstanceProcess instance() {
        return instances.getLast();
    }

    Zone zone() {
        return zone.orElseThrow();
    }

    /** Returns the file with the events of the work, in the format of {@code SessionWorker}. */
    Path workLog() {
        return workLog;
    }

    List<ApplicationProcess.Event> events() {
        return ApplicationProcess.eventsIn(workLog);
    }

    /** Returns the latest log lines of this host's instances, for a failure message. */
    String describe() {
        var lines = instances.stream()
                .flatMap(instance -> cluster.log(instance).lines())
                .toList();
        return "-- " + workLog.getFileName() + "\n"
                + String.join("\n", lines.subList(Math.max(0, lines.size() - 40), lines.size()));
    }

    @Override
    public void close() throws IOException {
        forwards.forEach(TcpProxy::close);
        cluster.close();
    }
}
