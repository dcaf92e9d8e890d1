package io.incumbent.stores;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** A private network whose servers can be reached both on loopback and over a link with a delay. It requires root. */
public final class DistantNetwork implements AutoCloseable {

    private static final int BACKLOG = 4096;

    /**
     * Returns each packet after a delay, with its addresses swapped, which keeps the checksums valid. The other end of
     * the link is therefore this network itself. Unlike netem, this needs no optional kernel module except TUN.
     */
    private static final String LINK = """
            import collections, fcntl, os, select, struct, sys, time
            TUNSETIFF, IFF_TUN_NO_PI = 0x400454CA, 0x1001
            link = os.open("/dev/net/tun", os.O_RDWR)
            fcntl.ioctl(link, TUNSETIFF, struct.pack("16sH22x", b"distant", IFF_TUN_NO_PI))
            print("created", flush=True)
            queue = collections.deque()
            while True:
                timeout = max(0, queue[0][0] - time.monotonic()) if queue else None
                if select.select([link], [], [], timeout)[0]:
                    packet = os.read(link, 2048)
                    if packet[0] >> 4 == 4:
                        swapped = packet[:12] + packet[16:20] + packet[12:16] + packet[20:]
                        queue.append((time.monotonic() + int(sys.argv[1]) / 2000, swapped))
                while queue and queue[0][0] <= time.monotonic():
                    os.write(link, queue.popleft()[1])
            """;

    private final ProcessGroup processes =
            ProcessGroup.named("incumbent-network").open();
    private final NetworkNamespace namespace = new NetworkNamespace(processes);
    private final List<TcpProxy> forwarders = new ArrayList<>();

    public DistantNetwork(Duration roundTrip) throws IOException {
        var log = processes.directory().resolve("link.log");
        processes.start(
                namespace.wrap(Program.PYTHON.path(), "-c", LINK, Long.toString(roundTrip.toMillis())), Map.of(), log);
        LogTail.awaitMatch(log, 1, "^created$");
        namespace.configure("""
                link set lo up
                address add 192.0.2.1/24 dev distant
                link set distant txqueuelen 10000 up""");
    }

    /** Returns a command prefix that execs a program in this network. */
    public List<String> wrapper() {
        return namespace.wrapper();
    }

    /** Makes a loopback port of the host reachable from this network, and returns its number there. */
    public int importPort(int port) {
        int imported = Ports.free();
        forwarders.add(new TcpProxy(listen(imported), () -> port, Socket::new));
        return imported;
    }

    public ServerSocket listen(int port) {
        return namespace.open(() -> new ServerSocket(port, BACKLOG, InetAddress.getLoopbackAddress()));
    }

    /** Connects over the link to a server that listens on all interfaces. */
    public Socket connect(int port) throws IOException {
        var socket = namespace.newSocket();
        socket.connect(new InetSocketAddress(InetAddress.ofLiteral("192.0.2.2"), port));
        return socket;
    }

    @Override
    public void close() throws IOException {
        forwarders.forEach(TcpProxy::close);
        processes.close();
    }
}
