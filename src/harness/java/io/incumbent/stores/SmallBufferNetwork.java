package io.incumbent.stores;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.channels.SocketChannel;
import java.util.ArrayList;
import java.util.List;

/**
 * A private loopback network in which a sender blocks after a few kilobytes. With the default socket buffers, a
 * thousand connections would transfer gigabytes before they stall. It requires root.
 */
public final class SmallBufferNetwork implements AutoCloseable {

    /** The receive buffers stay large, so that a process can read much more at once than it can write. */
    private static final String BUFFER_SIZES =
            "cd /proc/sys/net/ipv4 && echo 4096 4096 4096 >tcp_wmem && echo 4096 32768 32768 >tcp_rmem";

    /** The test's own sockets are the opposite: they write in large bursts, and accept very little. */
    private static final int SEND_BYTES = 32 * 1024;

    private static final int RECEIVE_BYTES = 4096;
    private static final int BACKLOG = 4096;

    private final ProcessGroup processes =
            ProcessGroup.named("incumbent-network").open();
    private final NetworkNamespace namespace = new NetworkNamespace(processes);
    private final List<TcpProxy> forwarders = new ArrayList<>();

    public SmallBufferNetwork() throws IOException {
        namespace.configure("link set lo mtu 1500 up");
        namespace.run("sh", "-c", BUFFER_SIZES);
    }

    /** Returns a command prefix that execs a program in this network. */
    public List<String> wrapper() {
        return namespace.wrapper();
    }

    /** Makes a loopback port of the host reachable from this network, and returns its number there. */
    public int importPort(int port) {
        // Closing a forwarder waits until its port is closed on the host, so the numbers must differ.
        int imported = Ports.free();
        var listener = namespace.open(() -> new ServerSocket(imported, BACKLOG, InetAddress.getLoopbackAddress()));
        forwarders.add(new TcpProxy(listener, () -> port, Socket::new));
        return imported;
    }

    /** Makes a port of this network reachable on the host's loopback address. */
    public void exportPort(int port) {
        forwarders.add(new TcpProxy(loopback(port), () -> port, namespace::newSocket));
    }

    public ServerSocket listen(int port) {
        return namespace.open(() -> {
            var listener = new ServerSocket() {
                @Override
                public Socket accept() throws IOException {
                    var socket = super.accept();
                    socket.setSendBufferSize(SEND_BYTES);
                    return socket;
                }
            };
            listener.setReceiveBufferSize(RECEIVE_BYTES);
            listener.bind(loopback(port), BACKLOG);
            return listener;
        });
    }

    public List<Socket> connect(int port, int count) {
        return namespace.open(() -> {
            var sockets = new ArrayList<Socket>();
            for (int i = 0; i < count; i++) {
                var socket = SocketChannel.open().socket();
                socket.setSendBufferSize(SEND_BYTES);
                socket.setReceiveBufferSize(RECEIVE_BYTES);
                socket.connect(loopback(port));
                sockets.add(socket);
            }
            return sockets;
        });
    }

    private static InetSocketAddress loopback(int port) {
        return new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
    }

    @Override
    public void close() throws IOException {
        forwarders.forEach(TcpProxy::close);
        processes.close();
    }
}
