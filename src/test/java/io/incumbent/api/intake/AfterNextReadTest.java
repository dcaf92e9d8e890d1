package io.incumbent.api.intake;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.bootstrap.Bootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOption;
import io.netty.channel.SelectStrategy;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.nio.NioEventLoopGroup;
import io.netty.channel.socket.nio.NioSocketChannel;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.channels.spi.SelectorProvider;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class AfterNextReadTest {

    @Test
    void seesDisconnectEvenIfOtherTasksArriveWheneverTheLoopIsAboutToWait() throws Exception {
        var open = new CompletableFuture<Boolean>();
        var reading = new CompletableFuture<Channel>();
        SelectStrategy strategy = (selectNow, hasTasks) -> {
            if (hasTasks) {
                return selectNow.get();
            }
            if (reading.isDone() && !open.isDone()) {
                reading.join().eventLoop().execute(() -> {});
            }
            return SelectStrategy.SELECT;
        };
        var handler = new SimpleChannelInboundHandler<Object>() {
            @Override
            protected void channelRead0(ChannelHandlerContext context, Object request) {
                var channel = context.channel();
                reading.complete(channel);
                new AfterNextRead(channel).execute(() -> open.complete(channel.isOpen()));
            }
        };
        var loops =
                new NioEventLoopGroup(1, Executors.defaultThreadFactory(), SelectorProvider.provider(), () -> strategy);
        try (var sender = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            var channel = new Bootstrap()
                    .group(loops)
                    .channel(NioSocketChannel.class)
                    .option(ChannelOption.AUTO_READ, false)
                    .handler(handler)
                    .connect(sender.getLocalSocketAddress())
                    .sync()
                    .channel();
            try (var socket = sender.accept()) {
                socket.getOutputStream().write('x');
            }
            channel.config().setAutoRead(true);

            assertThat(open).succeedsWithin(Duration.ofSeconds(30)).isEqualTo(false);
        } finally {
            loops.shutdownGracefully(0, 10, TimeUnit.SECONDS).sync();
        }
    }
}
