package io.incumbent.process.sessions;

import static org.assertj.core.api.Assertions.assertThat;

import io.incumbent.process.InstanceCluster;
import io.incumbent.process.InstanceProcess;
import io.incumbent.stores.ProcessGroup;
import io.incumbent.stores.RedisServer;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** A group in which each instance has a session socket and a test application. */
final class SessionGroup implements AutoCloseable {

    /** An instance and its socket. */
    record Sidecar(InstanceProcess instance, Path socket) {}

    private static final int SHORT_TTL_SECONDS = 7;

    final InstanceCluster cluster;
    private final RedisServer redis = RedisServer.start();
    private final ProcessGroup processes =
            ProcessGroup.named("incumbent-sessions").open();
    private final List<ApplicationProcess> applications = new ArrayList<>();

    SessionGroup(Map<String, String> settings) throws IOException {
        cluster = InstanceCluster.stable(redis, settings);
    }

    /** Creates a group in which an enforced limit ends a term within seconds. */
    static SessionGroup withShortStopTimeout(Map<String, String> settings) throws IOException {
        var timing = Map.of(
                "INCUMBENT_ELECTION_TTL", SHORT_TTL_SECONDS + "s",
                "INCUMBENT_FENCE_LIMIT", "2s",
                "INCUMBENT_APPLICATION_STOP_TIMEOUT", "1s");
        return new SessionGroup(InstanceCluster.withOverrides(
                InstanceCluster.withOverrides(InstanceCluster.FREQUENT_RENEWALS, timing), settings));
    }

    /** Waits for a renewal a whole TTL after the work became overdue, which no enforced limit allows. */
    void awaitOverdueForOneTtl(long term) {
        cluster.awaitRows("SELECT work FROM instance_metadata JOIN leadership USING (instance)", "overdue");
        var oneTtlLater =
                cluster.rows("SELECT now() + '" + SHORT_TTL_SECONDS + " s'").getFirst();
        cluster.awaitRows("SELECT term FROM leadership WHERE renewed_at > '" + oneTtlLater + "'", Long.toString(term));
    }

    Sidecar startInstance(String name, int priority) throws IOException {
        var socket = processes.directory().resolve(name + ".sock");
        var instance = cluster.start(Map.of(
                "INCUMBENT_APPLICATION_SOCKET", socket.toString(),
                "INCUMBENT_INSTANCE_NAME", name,
                "INCUMBENT_INSTANCE_PRIORITY", Integer.toString(priority)));
        return new Sidecar(instance, socket);
    }

    ApplicationProcess attach(Sidecar sidecar, ClientLanguage language, Map<String, String> settings)
            throws IOException {
        var application = ApplicationProcess.start(
                processes,
                language,
                sidecar.socket(),
                InstanceCluster.withOverrides(Map.of("STOP_MILLIS", "0"), settings));
        applications.add(application);
        return application;
    }

    void assertNoOverlap() {
        assertThat(WorkAudit.violations(WorkAudit.spans(applications))).isEmpty();
    }

    @Override
    public void close() throws IOException {
        processes.close();
        cluster.close();
        redis.close();
    }
}
