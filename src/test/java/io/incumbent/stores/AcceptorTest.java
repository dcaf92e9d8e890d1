package io.incumbent.stores;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.net.ConnectException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.concurrent.FutureTask;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests the listener behind the servers and proxies that other tests stop to simulate an outage. */
class AcceptorTest {

    @Test
    @Timeout(60)
    void refusesConnectionsAsSoonAsItIsClosed() throws Exception {
        var loopback = InetAddress.getLoopbackAddress();
        int port = Ports.free();
        var accepted = new LinkedBlockingQueue<Socket>();
        for (int round = 0; round < 200; round++) {
            assertThat(Ports.isInUse(port)).isFalse();
            var child =
                    new FutureTask<>(() -> new ProcessBuilder("true").start().waitFor());
            try (var _ = new Acceptor(new ServerSocket(port, 10, loopback), accepted::add);
                    var _ = new Socket(loopback, port)) {
                accepted.take().close();
                assertThat(Ports.isInUse(port)).isTrue();
                Thread.ofPlatform().start(child);
                // Vary the moment of closing, to hit the interval in which the child holds a copy of the socket.
                LockSupport.parkNanos(round * 10_000L);
            }

            assertThatThrownBy(() -> new Socket(loopback, port).close()).isInstanceOf(ConnectException.class);
            child.get();
        }
    }
}
