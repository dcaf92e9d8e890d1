package io.incumbent.proxy;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.nio.NioEventLoopGroup;
import io.netty.channel.socket.nio.NioSocketChannel;
import java.util.OptionalLong;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SocketBuffersTest {

    private static final int REQUESTS = 128;
    private static final long CONTAINER_BYTES = REQUESTS * 256 * 1024L;

    @Test
    void buffersOfAllRequestsFitIntoTheirShareAndAreReturned() throws Exception {
        var buffers = new SocketBuffers(new Limits(REQUESTS, 0, OptionalLong.of(CONTAINER_BYTES)));
        var loop = new NioEventLoopGroup(1).next();
        Callable<Long> fillAndClose = () -> {
            var sockets =
                    Stream.generate(NioSocketChannel::new).limit(2L * REQUESTS).toList();
            long bytes = 0;
            for (var socket : sockets) {
                var _ = loop.register(socket);
                buffers.configure(socket);
                buffers.enlargeSendBuffer(socket);
                bytes += 2L
                        * (socket.config().getReceiveBufferSize()
                                + socket.config().getSendBufferSize());
            }
            for (var socket : sockets) {
                var _ = socket.close();
            }
            return bytes;
        };
        try {
            long bytes = loop.submit(fillAndClose).get();

            assertThat(bytes).isBetween(CONTAINER_BYTES / 6, CONTAINER_BYTES * 3 / 16);
            assertThat(loop.submit(fillAndClose).get()).isEqualTo(bytes);
        } finally {
            loop.parent().shutdownGracefully(0, 0, TimeUnit.SECONDS).get();
        }
    }

    @ParameterizedTest
    @CsvSource({"2048, 224", "128, 128"})
    void leavesTheMemoryOfASupervisedProgramAlone(long container, long share) {
        assertThat(new Limits(REQUESTS, 0, OptionalLong.of(container))
                        .besideProgram(64)
                        .containerBytes())
                .hasValue(share);
    }
}
