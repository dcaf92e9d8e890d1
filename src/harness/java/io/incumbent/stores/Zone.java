package io.incumbent.stores;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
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
    public String address() {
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

    /** Makes a loopback port of the host reachable at this zone's address, on the port of the returned proxy. */
    public TcpProxy serve(int hostPort) {
        int port = Ports.free();
        return new TcpProxy(namespace.open(() -> new ServerSocket(port)), () -> hostPort, Socket::new);
    }

    @Override
    public String toString() {
        return "zone-" + number;
    }
}
