package io.incumbent.stores;

import static java.util.stream.Collectors.joining;

import java.io.IOException;
import java.util.List;
import java.util.Map;

/** An etcd cluster with one member in each zone and the default timings. Only the zones can reach it. */
final class ZoneEtcd {

    private final List<Zone> zones;

    /** Starts the members without waiting for a quorum. They are killed when the process group closes. */
    ZoneEtcd(ProcessGroup processes, List<Zone> zones) throws IOException {
        this.zones = List.copyOf(zones);
        var cluster = zones.stream().map(zone -> zone + "=" + peerUrl(zone)).collect(joining(","));
        for (var zone : zones) {
            var files = processes.directory().resolve("etcd-" + zone);
            var command = zone.namespace()
                    .wrap(
                            Program.ETCD.path(),
                            "--name=" + zone,
                            "--enable-v2",
                            "--data-dir=" + files,
                            "--initial-cluster=" + cluster,
                            "--listen-peer-urls=" + peerUrl(zone),
                            "--initial-advertise-peer-urls=" + peerUrl(zone),
                            "--listen-client-urls=http://" + endpoint(zone),
                            "--advertise-client-urls=http://" + endpoint(zone));
            processes.start(command, Map.of(), files.resolveSibling("etcd-" + zone + ".log"));
        }
    }

    /** Returns the addresses and client ports of all members, separated by commas. */
    String endpoints() {
        return zones.stream().map(ZoneEtcd::endpoint).collect(joining(","));
    }

    private static String endpoint(Zone zone) {
        return zone.address() + ":2379";
    }

    private static String peerUrl(Zone zone) {
        return "http://" + zone.address() + ":2380";
    }
}
