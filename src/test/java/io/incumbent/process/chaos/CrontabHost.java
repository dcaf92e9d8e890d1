package io.incumbent.process.chaos;

import io.incumbent.process.InstanceCluster;
import io.incumbent.process.InstanceProcess;
import io.incumbent.process.StoreProxies;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;

/** A host of {@link CrontabChaos}, which runs one {@code incumbent cron} process at a time. */
final class CrontabHost {

    private final String name;
    private final InstanceCluster cluster;
    private final StoreProxies proxies;
    private final Path crontab;
    private final Path runtimeDirectory;
    private int starts;
    private InstanceProcess process;

    CrontabHost(String name, InstanceCluster cluster, StoreProxies proxies, Path crontab) throws IOException {
        this.name = name;
        this.cluster = cluster;
        this.proxies = proxies;
        this.crontab = crontab;
        this.runtimeDirectory = Files.createDirectory(crontab.resolveSibling(name));
        this.process = start();
    }

    private InstanceProcess start() throws IOException {
        starts++;
        var environment = new HashMap<>(proxies.environment);
        environment.put("INCUMBENT_ELECTION_HOSTNAME", name);
        environment.put("INCUMBENT_INSTANCE_NAME", instanceName());
        environment.put("INCUMBENT_INSTANCE_RUNTIME_DIRECTORY", runtimeDirectory.toString());
        return cluster.run(environment, "cron", crontab.toString());
    }

    /** Waits until the process has exited, and starts another one. */
    void restart() throws IOException {
        process.awaitExit();
        process = start();
    }

    /** The name changes with each start, because a killed instance stays registered for a while. */
    String instanceName() {
        return name + "." + starts;
    }

    InstanceProcess process() {
        return process;
    }

    StoreProxies proxies() {
        return proxies;
    }
}
