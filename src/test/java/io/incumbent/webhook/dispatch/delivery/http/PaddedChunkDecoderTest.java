package io.incumbent.webhook.dispatch.delivery.http;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpDecoderConfig;
import io.netty.handler.codec.http.HttpObjectAggregator;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PaddedChunkDecoderTest {

    private static final String CHUNKED = "HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n";
    private static final String INVALID = "invalid";

    /** The bodies look like padded chunk sizes, and must not be changed. */
    @Test
    void acceptsPaddingRegardlessOfHowInputIsSplit() {
        var input = CHUNKED + "4  \r\n1 \r\n\r\n A\t;x=y\r\n0123456789\r\n0000000001 \r\nz\r\n0 \r\nTrailer: t\r\n\r\n"
                + "HTTP/1.1 200 OK\r\nContent-Length: 4\r\n\r\n2 \r\n"
                + CHUNKED + "1\r\na\r\n1 \r\nb\r\n0\r\n\r\n";

        for (int readSize = 1; readSize <= input.length(); readSize++) {
            assertThat(decodeBodies(input, readSize))
                    .as("reads of %d bytes", readSize)
                    .containsExactly("1 \r\n0123456789z", "2 \r\n", "ab");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {" ", "0 1", "1 x", "1 \r1", "ffffffff ", "100000001 "})
    void rejectsInvalidSize(String size) {
        assertThat(decodeBodies(CHUNKED + size + "\r\na\r\n0\r\n\r\n", 100)).containsExactly(INVALID);
    }

    @Test
    void rejectsEndlessPadding() {
        assertThat(decodeBodies(CHUNKED + "1" + " ".repeat(10_000), 100)).containsExactly(INVALID);
    }

    private static List<String> decodeBodies(String input, int readSize) {
        var channel =
                new EmbeddedChannel(new PaddedChunkDecoder(new HttpDecoderConfig()), new HttpObjectAggregator(1024));
        for (int i = 0; i < input.length(); i += readSize) {
            channel.writeInbound(Unpooled.copiedBuffer(input, i, Math.min(readSize, input.length() - i), US_ASCII));
        }
        var bodies = channel.inboundMessages().stream()
                .map(FullHttpResponse.class::cast)
                .map(response -> response.decoderResult().isSuccess()
                        ? response.content().toString(US_ASCII)
                        : INVALID)
                .toList();
        channel.finishAndReleaseAll();
        return bodies;
    }
}
