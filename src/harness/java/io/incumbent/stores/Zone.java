package io.incumbent.stores;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;

/** One host of a {@link ZoneNetwork}, which stands for an availability zone. */
public final class Zone {

    private final int number;
    private final NetworkNamespace namespace;

    Zone(int number, NetworkNamespace namespace) {
        this.number = number;
        this.namespace = namespace;
    }

    /** Returns the zone's IP address, which only the zones can reach. */
    String address() {
        return "10.0.0." + number;
    }

    String macAddress() {
        return "02:00:00:00:00:0" + number;
    }

    NetworkNamespace namespace() {
        return namespace;
    }

    /** Returns a command prefix that execs a program in this zone. */
    public List<String> wrapper() {
        return namespace.wrapper();
    }

    /** Forwards a loopback port of the host to the same port in this zone, even while the zone is partitioned. */
    public TcpProxy forward(int port) {
        return new TcpProxy(
                new InetSocketAddress(InetAddress.getLoopbackAddress(), port), () -> port, namespace::newSocket);
    }

    @Override
    public String toString() {
        return "zone-" + number;
    }
}
