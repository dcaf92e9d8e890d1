package io.incumbent.stores;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** Three zones that are connected to a bridge, and to nothing else. They exist until their process group closes. */
public final class ZoneNetwork {

    private static final int ZONES = 3;

    private final NetworkNamespace bridge;
    private final List<Zone> zones = new ArrayList<>();

    public ZoneNetwork(ProcessGroup processes) throws IOException {
        bridge = new NetworkNamespace(processes);
        bridge.configure("link add name bridge0 up type bridge");
        for (int number = 1; number <= ZONES; number++) {
            zones.add(new Zone(number, new NetworkNamespace(processes)));
        }
        for (var zone : zones) {
            attach(zone);
        }
    }

    /** Returns whether this process may create network namespaces. */
    public static boolean isPermitted() throws IOException, InterruptedException {
        return new ProcessBuilder("unshare", "--net", "true").start().waitFor() == 0;
    }

    private void attach(Zone zone) throws IOException {
        bridge.configure("link add name %s up master bridge0 type veth peer name eth0 netns %s"
                .formatted(zone, zone.namespace().pid()));
        zone.namespace().configure("""
                link set dev lo up
                link set dev eth0 address %s up
                address add %s/24 dev eth0
                """.formatted(zone.macAddress(), zone.address()));
        // Static entries keep a partition silent. With ARP, connections would soon fail with "No route to host".
        for (var other : others(zone)) {
            zone.namespace()
                    .configure("neighbor add %s lladdr %s dev eth0".formatted(other.address(), other.macAddress()));
        }
    }

    public List<Zone> zones() {
        return List.copyOf(zones);
    }

    /** Returns the zone that comes the given number of positions after another, wrapping around. */
    public Zone after(Zone zone, int positions) {
        return zones.get(Math.floorMod(zones.indexOf(zone) + positions, ZONES));
    }

    public List<Zone> others(Zone zone) {
        return List.of(after(zone, 1), after(zone, 2));
    }

    /** Silently drops all packets between the zone and the others. */
    public void partition(Zone zone) throws IOException {
        bridge.configure("link set dev " + zone + " nomaster");
    }

    public void heal(Zone zone) throws IOException {
        bridge.configure("link set dev " + zone + " master bridge0");
    }
}
