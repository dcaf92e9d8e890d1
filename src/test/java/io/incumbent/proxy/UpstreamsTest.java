package io.incumbent.proxy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.incumbent.election.Term;
import io.incumbent.platform.network.ServerAddress;
import io.netty.channel.nio.NioEventLoopGroup;
import java.net.BindException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class UpstreamsTest {

    /** The wildcard address stands in for the pod's address, because it is local but not a loopback address. */
    @Test
    void applicationOnAnotherAddressGetsResetsOnlyAtHighRate() throws Exception {
        var loop = new NioEventLoopGroup(1).next();
        try (var server = new ServerSocket(0, 10, InetAddress.ofLiteral("127.0.0.1"))) {
            var route = new Route.Local(new ServerAddress("0.0.0.0", server.getLocalPort()), new Term(7), "web");
            var upstreams = new Upstreams(loop, new ProxyMemory(Limits.ofThisProcess()));
            var upstream = loop.submit(() -> upstreams.open(route, Optional.empty(), _ -> {}, () -> {}))
                    .get();
            upstream.connected().get();
            try (var application = server.accept()) {
                loop.submit(() -> {
                            upstream.release(false, 0);
                            upstream.close();
                        })
                        .get();

                assertThat(new Wire(application).readAll()).isEmpty();
            }

            long later = System.nanoTime() + TimeUnit.SECONDS.toNanos(1);
            assertThat(IntStream.range(0, 1000).filter(i -> upstreams.allowOrderlyClose(later + i)))
                    .hasSize(Upstreams.ORDERLY_CLOSES_PER_SECOND);
        } finally {
            loop.parent().shutdownGracefully(0, 0, TimeUnit.SECONDS).get();
        }
    }

    @Test
    void neverFallsBackToLoopbackSourceForRemoteClient() throws Exception {
        var loop = new NioEventLoopGroup(1).next();
        try {
            var ownAddress = InetAddress.ofLiteral("192.0.2.2");
            var peer = new Peer(InetAddress.ofLiteral("192.0.2.7"), ownAddress, () -> List.of(ownAddress));
            var route = new Route.Local(new ServerAddress("::1", 3000), new Term(7), "web");
            var upstreams = new Upstreams(loop, new ProxyMemory(Limits.ofThisProcess()));

            assertThatThrownBy(() -> upstreams.open(route, Optional.of(peer), _ -> {}, () -> {}))
                    .isInstanceOf(BindException.class)
                    .hasMessageContainingAll("IPv6", "incumbent.proxy.target");
        } finally {
            loop.parent().shutdownGracefully(0, 0, TimeUnit.SECONDS).get();
        }
    }

    @Test
    void newConnectionReplacesIdleOneUnlessItsClientIsBusy() throws Exception {
        var loop = new NioEventLoopGroup(1).next();
        try (var server = new ServerSocket(0, 10, InetAddress.ofLiteral("127.0.0.1"))) {
            var route = new Route.Local(new ServerAddress("127.0.0.1", server.getLocalPort()), new Term(7), "web");
            var upstreams = new Upstreams(loop, new ProxyMemory(Limits.ofThisProcess()));
            Callable<Upstream> open = () -> upstreams.open(route, Optional.empty(), _ -> {}, () -> {});
            var busy = loop.submit(open).get();
            var idle = loop.submit(open).get();
            busy.connected().get();
            idle.connected().get();

            var reused = loop.submit(() -> {
                busy.release(false, 0);
                idle.release(false, 0);
                open.call();
                open.call();
                return busy.tryReuse(route, false, 0);
            });

            assertThat(reused.get()).isTrue();
            assertThat(idle.connected().channel().closeFuture().await(Wire.TIMEOUT_MILLIS))
                    .isTrue();
            assertThat(busy.connected().channel().isOpen()).isTrue();
        } finally {
            loop.parent().shutdownGracefully(0, 0, TimeUnit.SECONDS).get();
        }
    }
}
