package io.incumbent.webhook.dispatch.delivery.http;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http.HttpConstants;
import io.netty.handler.codec.http.HttpDecoderConfig;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseDecoder;
import io.netty.handler.codec.http.HttpUtil;
import java.util.List;
import java.util.regex.Pattern;

/**
 * A response decoder that accepts chunk sizes padded with whitespace, which some servers send. Netty rejects them and
 * has no option to allow them, so this class replaces the padding with leading zeros before Netty parses the line.
 *
 * <p>It does not see the request, so it cannot decode the response to a HEAD or CONNECT request.
 */
final class PaddedChunkDecoder extends HttpResponseDecoder {

    private static final Pattern CHUNK_SIZE = Pattern.compile("[ \\t]*+0*(\\p{XDigit}{1,8})[ \\t]*+(?=[;\\r])");
    private static final int CRLF_LENGTH = 2;
    private static final long NO_MORE_CHUNKS = -1;

    private long bytesUntilNextChunk = NO_MORE_CHUNKS;

    PaddedChunkDecoder(HttpDecoderConfig config) {
        super(config);
    }

    /** Netty returns after the headers and after each chunk, so every chunk starts with a new call. */
    @Override
    protected void decode(ChannelHandlerContext context, ByteBuf buffer, List<Object> out) throws Exception {
        if (bytesUntilNextChunk == 0) {
            startChunk(buffer);
        }
        int start = buffer.readerIndex();
        super.decode(context, buffer, out);
        if (!out.isEmpty() && out.getLast() instanceof HttpResponse response) {
            bytesUntilNextChunk = HttpUtil.isTransferEncodingChunked(response) ? 0 : NO_MORE_CHUNKS;
        } else if (bytesUntilNextChunk > 0) {
            bytesUntilNextChunk -= buffer.readerIndex() - start;
        }
    }

    private void startChunk(ByteBuf buffer) {
        int lineLength = buffer.bytesBefore(HttpConstants.LF) + 1;
        if (lineLength == 0) {
            return; // Netty also waits for the rest of the line, and limits its length.
        }
        var field = CHUNK_SIZE.matcher(buffer.toString(buffer.readerIndex(), lineLength, US_ASCII));
        if (!field.lookingAt()) {
            bytesUntilNextChunk = NO_MORE_CHUNKS; // Netty rejects the response.
            return;
        }
        var digits = field.group(1);
        buffer.setCharSequence(buffer.readerIndex(), "0".repeat(field.end() - digits.length()) + digits, US_ASCII);
        long size = Long.parseLong(digits, 16);
        bytesUntilNextChunk = size == 0 ? NO_MORE_CHUNKS : lineLength + size + CRLF_LENGTH;
    }
}
