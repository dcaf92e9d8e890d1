package io.incumbent.process.outages;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.incumbent.process.InstanceCluster;
import io.incumbent.process.InstanceProcess;
import io.incumbent.process.LeadershipView;
import io.incumbent.process.OperatorCli;
import io.incumbent.process.outages.OutageGroup.Work;
import io.incumbent.process.sessions.ClientLanguage;
import io.incumbent.stores.ProcessGroup;
import io.incumbent.stores.TcpProxy;
import io.incumbent.stores.Zone;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** A group's instance in one zone, and its work. The name, the runtime directory and the work log survive restarts. */
final class ZoneMember implements AutoCloseable {

    private final ProcessGroup processes;
    private final Zone zone;
    private final Work work;
    private final Path workLog;
    private final Path socket;
    private final Path tokens;
    private final InstanceCluster cluster;
    private final List<InstanceProcess> instances = new ArrayList<>();
    private final List<TcpProxy> forwards = new ArrayList<>();
    private Optional<Process> application = Optional.empty();

    ZoneMember(ProcessGroup processes, Zone zone, Work work, Map<String, String> groupSettings) throws IOException {
        this.processes = processes;
        this.zone = zone;
        this.work = work;
        var directory = Files.createTempDirectory(processes.directory(), "");
        this.workLog = Files.createFile(directory.resolve(zone.toString()));
        this.socket = directory.resolve("s");
        this.tokens = Files.writeString(directory.resolve("tokens"), "token-of-an-operator\n");
        var settings = new HashMap<>(groupSettings);
        settings.put("INCUMBENT_INSTANCE_NAME", zone.toString());
        settings.put("INCUMBENT_ELECTION_HOSTNAME", zone.toString());
        settings.put("INCUMBENT_INSTANCE_RUNTIME_DIRECTORY", directory.toString());
        settings.put("INCUMBENT_ACCESS_OPERATORS_FILE", tokens.toString());
        this.cluster = InstanceCluster.of(settings, zone.wrapper());
    }

    /** Starts the instance, and the application unless it is still running. */
    void start() throws IOException {
        start(Duration.ofSeconds(1));
    }

    /** Like {@link #start()}, with the time for which a program may keep working after SIGTERM. */
    void start(Duration stopTimeout) throws IOException {
        instances.add(work == Work.SESSION ? startWithSession() : startWithProgram(stopTimeout));
        forwards.add(zone.forward(instance().httpPort()));
    }

    private InstanceProcess startWithProgram(Duration stopTimeout) throws IOException {
        return cluster.run(
                Map.of("WORK_LOG", workLog.toString()),
                "run",
                "--http",
                "--stop-timeout=" + stopTimeout.toSeconds() + "s",
                "--",
                "sh",
                "-c",
                OutageGroup.SCRIPT);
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
        return cluster.view(instance())
                .filter(LeadershipView::isLeader)
                .map(view -> view.term().orElseThrow());
    }

    JsonNode status() {
        return cluster.client().getJson(instance().httpPort(), "/status").orElse(MissingNode.getInstance());
    }

    InstanceProcess instance() {
        return instances.getLast();
    }

    Zone zone() {
        return zone;
    }

    /** Returns the file with the events of the work, in the format of {@code SessionWorker}. */
    Path workLog() {
        return workLog;
    }

    /** Returns the latest log lines of this zone's instances, for a failure message. */
    String describe() {
        var lines = instances.stream()
                .flatMap(instance -> cluster.log(instance).lines())
                .toList();
        return "-- " + zone + "\n" + String.join("\n", lines.subList(Math.max(0, lines.size() - 40), lines.size()));
    }

    @Override
    public void close() throws IOException {
        forwards.forEach(TcpProxy::close);
        cluster.close();
    }
}
