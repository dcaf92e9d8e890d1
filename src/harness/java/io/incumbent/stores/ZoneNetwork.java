package io.incumbent.stores;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/** Zones that are connected to a bridge, and to nothing else. They exist until their process group closes. */
public final class ZoneNetwork {

    /** With the default sizes, the kernel would buffer a whole message, and a sender would rarely have to wait. */
    private static final String SMALL_BUFFERS =
            "cd /proc/sys/net/ipv4 && echo 4096 16384 32768 >tcp_wmem && echo 4096 32768 32768 >tcp_rmem";

    private final NetworkNamespace bridge;
    private final List<Zone> zones = new ArrayList<>();

    /** Skips the test unless this process may create network namespaces. */
    public ZoneNetwork(ProcessGroup processes, int size) throws IOException {
        var probe = new ProcessBuilder("unshare", "--net", "true").start();
        assumeTrue(probe.onExit().join().exitValue() == 0, "requires permission to create network namespaces");
        bridge = new NetworkNamespace(processes);
        bridge.configure("link add name bridge0 up type bridge");
        for (int number = 1; number <= size; number++) {
            zones.add(new Zone(number, new NetworkNamespace(processes)));
        }
        for (var zone : zones) {
            attach(zone);
        }
    }

    private void attach(Zone zone) throws IOException {
        bridge.configure("link add name %s up master bridge0 type veth peer name eth0 netns %s"
                .formatted(zone, zone.namespace().pid()));
        // With segmentation offload, up to 64 kB would cross the link as one packet, regardless of the MTU.
        zone.namespace().configure("""
                link set dev lo up
                link set dev eth0 address %s mtu 1500 gso_max_segs 1 up
                address add %s/24 dev eth0
                """.formatted(zone.macAddress(), zone.address()));
        // Static entries keep a partition silent. With ARP, connections would soon fail with "No route to host".
        for (var other : others(zone)) {
            zone.namespace()
                    .configure("neighbor add %s lladdr %s dev eth0".formatted(other.address(), other.macAddress()));
        }
    }

    /**
     * Limits the rate at which each zone sends, so that little traffic keeps a link busy, and a partition is likely to
     * interrupt a message. Call this before any server starts.
     */
    public void throttle() throws IOException {
        for (var zone : zones) {
            zone.namespace().run("sh", "-c", SMALL_BUFFERS);
            zone.namespace()
                    .run(
                            "sh",
                            "-c",
                            "\"$0\" qdisc add dev eth0 root tbf rate 12mbit burst 4k limit 1m",
                            Program.TC.path());
        }
    }

    public List<Zone> zones() {
        return List.copyOf(zones);
    }

    /** Returns the zone that comes the given number of positions after another, wrapping around. */
    public Zone after(Zone zone, int positions) {
        return zones.get(Math.floorMod(zones.indexOf(zone) + positions, zones.size()));
    }

    public List<Zone> others(Zone zone) {
        return IntStream.range(1, zones.size())
                .mapToObj(positions -> after(zone, positions))
                .toList();
    }

    /** Silently drops all packets between the zone and the others. */
    public void partition(Zone zone) throws IOException {
        bridge.configure("link set dev " + zone + " nomaster");
    }

    public void heal(Zone zone) throws IOException {
        bridge.configure("link set dev " + zone + " master bridge0");
    }
}
