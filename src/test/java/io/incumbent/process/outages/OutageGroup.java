package io.incumbent.process.outages;

import io.incumbent.process.InstanceCluster;
import io.incumbent.process.InstanceProcess;
import io.incumbent.process.OutageSettings;
import io.incumbent.process.sessions.ApplicationProcess;
import io.incumbent.process.sessions.ClientLanguage;
import io.incumbent.stores.ProcessGroup;
import io.incumbent.stores.RedisServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** The processes of one group that rides through outages with the default timings. */
final class OutageGroup implements AutoCloseable {

    enum Work {
        PROGRAM,
        SESSION,
        JOB
    }

    /**
     * An instance and its work.
     *
     * @param endpoint the port through which the instance reaches PostgreSQL
     * @param workLog the events of the work, in the format of {@code SessionWorker}
     */
    record Member(InstanceProcess instance, int endpoint, Path workLog) {

        List<ApplicationProcess.Event> events() {
            return ApplicationProcess.eventsIn(workLog);
        }
    }

    /** Reports SIGTERM but keeps working until SIGKILL, which is the worst case for an overlap. */
    static final String SCRIPT = """
            report() { echo "$1 $INCUMBENT_TERM $(date +%s%6N)" >>"$WORK_LOG"; }
            trap 'report stopping' TERM
            report started
            until [ -e "$WORK_LOG.done" ]; do report step; sleep 0.1; done
            """;

    private final Work work;
    private final OutageDatabase database;
    private final RedisServer redis;
    private final ProcessGroup processes =
            ProcessGroup.named("incumbent-outages").open();
    private final InstanceCluster cluster;
    private final List<Member> members = new ArrayList<>();

    OutageGroup(Work work, OutageSettings settings, OutageDatabase database, RedisServer redis) throws IOException {
        this.work = work;
        this.database = database;
        this.redis = redis;
        this.cluster = InstanceCluster.of(settings.environment());
    }

    /** Starts the leader, and then its standbys. */
    void start(int standbys) throws IOException {
        members.add(launch(database.newEndpoint()));
        cluster.awaitLeadership(leader().instance());
        for (int i = 0; i < standbys; i++) {
            members.add(launch(database.newEndpoint()));
        }
    }

    /** Starts an instance without adding it to the {@link #members}. */
    Member launch(int endpoint) throws IOException {
        var directory = Files.createTempDirectory(processes.directory(), "");
        var settings = new HashMap<>(database.environment(endpoint, redis));
        settings.put("INCUMBENT_INSTANCE_RUNTIME_DIRECTORY", directory.toString());
        if (work == Work.SESSION) {
            var socket = directory.resolve("s");
            settings.put("INCUMBENT_APPLICATION_SOCKET", socket.toString());
            var application =
                    ApplicationProcess.start(processes, ClientLanguage.JAVA, socket, Map.of("STOP_MILLIS", "500"));
            return new Member(cluster.start(settings), endpoint, application.log());
        }
        var log = Files.createFile(directory.resolve("work"));
        settings.put("WORK_LOG", log.toString());
        var instance = work == Work.JOB
                ? cluster.run(settings, "run", "--http", "--once", "--window=1s", "--", "sh", "-c", SCRIPT)
                : cluster.run(settings, "run", "--http", "--", "sh", "-c", SCRIPT);
        return new Member(instance, endpoint, log);
    }

    /** Lets the job end on its own, and returns the exit code of its invocation. */
    int finishJob() throws IOException {
        Files.createFile(Path.of(leader().workLog() + ".done"));
        return leader().instance().awaitExit();
    }

    /** Returns the first leader. */
    Member leader() {
        return members.getFirst();
    }

    List<Member> standbys() {
        return members.stream().skip(1).toList();
    }

    List<Member> members() {
        return List.copyOf(members);
    }

    InstanceCluster cluster() {
        return cluster;
    }

    /** Selects from the rows of a table that belong to this group. */
    List<String> select(String columns, String table) {
        return database.rows("SELECT %s FROM %s WHERE group_name = '%s'".formatted(columns, table, cluster.group()));
    }

    /** Returns the latest log lines of all members, for a failure message. */
    String describe() {
        return members.stream()
                .map(member -> member.instance().logTail(25))
                .collect(Collectors.joining("\n--\n", work + ", starting with the leader:\n", "\n"));
    }

    @Override
    public String toString() {
        return work.name();
    }

    @Override
    public void close() throws IOException {
        cluster.close();
        processes.close();
    }
}
