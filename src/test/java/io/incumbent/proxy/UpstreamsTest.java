package io.incumbent.proxy;

import static org.assertj.core.api.Assertions.assertThat;

import io.incumbent.election.Term;
import io.incumbent.platform.network.ServerAddress;
import io.netty.channel.nio.NioEventLoopGroup;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class UpstreamsTest {

    @Test
    void newConnectionReplacesIdleOneUnlessItsClientIsBusy() throws Exception {
        var loop = new NioEventLoopGroup(1).next();
        try (var server = new ServerSocket(0, 10, InetAddress.ofLiteral("127.0.0.1"))) {
            var route = new Route.Local(new ServerAddress("127.0.0.1", server.getLocalPort()), new Term(7), "web");
            var upstreams = new Upstreams(loop, new ProxyMemory(Limits.ofThisProcess()));
            Callable<Upstream> open = () -> upstreams.open(route, _ -> {}, () -> {});
            var busy = loop.submit(open).get();
            var idle = loop.submit(open).get();
            busy.connected().get();
            idle.connected().get();

            var reused = loop.submit(() -> {
                busy.release(false, 0);
                idle.release(false, 0);
                open.call();
                open.call();
                return busy.tryReuse(route, 0);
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
