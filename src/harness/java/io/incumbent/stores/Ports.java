package io.incumbent.stores;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.IntStream;

/**
 * Allocates loopback ports for servers that are started later. Each JVM reserves a block of ports by listening on the
 * first port of the block, so concurrent builds on one machine never get the same port.
 */
public final class Ports {

    /** The start of the range. All ports, including the Redis cluster bus ports, stay below the ephemeral range. */
    private static final int FIRST_PORT = 12_000;

    private static final int BLOCK_COUNT = 50;
    private static final int BLOCK_SIZE = 200;

    /** The offset from a Redis node's client port to its cluster bus port. */
    private static final int CLUSTER_BUS_OFFSET = 10_000;

    /** The sockets that reserve the blocks. They stay open until the JVM exits. */
    private static final List<ServerSocket> RESERVATIONS = new ArrayList<>();

    private static int nextPort;
    private static int blockEnd;

    private Ports() {}

    /** Returns an unused port. */
    public static int free() {
        return free(1);
    }

    /** Returns the first of {@code count} consecutive unused ports. */
    public static synchronized int free(int count) {
        while (true) {
            if (blockEnd - nextPort < count) {
                reserveBlock();
            }
            int first = nextPort;
            nextPort += count;
            if (IntStream.range(first, nextPort).noneMatch(Ports::isInUse)) {
                return first;
            }
        }
    }

    /** Returns an unused port whose Redis cluster bus port is also unused. */
    public static int freeForRedisCluster() {
        int port = free();
        return isInUse(port + CLUSTER_BUS_OFFSET) ? freeForRedisCluster() : port;
    }

    private static void reserveBlock() {
        int startBlock = ThreadLocalRandom.current().nextInt(BLOCK_COUNT);
        for (int i = 0; i < BLOCK_COUNT; i++) {
            int first = FIRST_PORT + (startBlock + i) % BLOCK_COUNT * BLOCK_SIZE;
            try {
                RESERVATIONS.add(listen(first));
                nextPort = first + 1;
                blockEnd = first + BLOCK_SIZE;
                return;
            } catch (IOException e) {
                // Another process has reserved this block.
            }
        }
        throw new IllegalStateException("no ports are left: " + BLOCK_COUNT + " blocks are in use");
    }

    private static ServerSocket listen(int port) throws IOException {
        var socket = new ServerSocket();
        try {
            socket.setReuseAddress(true); // Ignore lingering connections from an earlier run.
            socket.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
            return socket;
        } catch (IOException e) {
            socket.close();
            throw e;
        }
    }

    /**
     * Returns whether a server listens on the port, on the loopback address or the wildcard address. The probe binds
     * without listening. A child process that is starting can hold a copy of the probe's socket, and a listening copy
     * would keep the port in use.
     */
    public static boolean isInUse(int port) {
        try (var probe = new Socket()) {
            probe.setReuseAddress(true);
            probe.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
            return false;
        } catch (IOException e) {
            return true;
        }
    }
}
