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

    /** Matches the hexadecimal size at the start of a chunk, with its padding, up to an extension or the line end. */
    private static final Pattern CHUNK_SIZE = Pattern.compile("[ \\t]*+0*(\\p{XDigit}{1,8})[ \\t]*+(?=[;\\r])");

    private static final int CRLF_LENGTH = 2;

    private enum Position {
        /** No chunk is expected, so the input is passed to Netty unchanged. */
        OUTSIDE_CHUNKS,
        /** The next line contains the size of a chunk. */
        AT_CHUNK_START,
        /** Netty is reading a chunk whose padding has been replaced. */
        IN_CHUNK
    }

    private Position position = Position.OUTSIDE_CHUNKS;

    /** The unread bytes of the current chunk, including its size line and its final CRLF. */
    private long remainingBytes;

    PaddedChunkDecoder(HttpDecoderConfig config) {
        super(config);
    }

    /** Netty returns after the headers and after each chunk, so every chunk starts with a new call. */
    @Override
    protected void decode(ChannelHandlerContext context, ByteBuf buffer, List<Object> out) throws Exception {
        if (position == Position.AT_CHUNK_START) {
            startChunk(buffer);
        }
        int start = buffer.readerIndex();
        super.decode(context, buffer, out);
        if (!out.isEmpty() && out.getLast() instanceof HttpResponse response) {
            position = HttpUtil.isTransferEncodingChunked(response) ? Position.AT_CHUNK_START : Position.OUTSIDE_CHUNKS;
        } else if (position == Position.IN_CHUNK) {
            advanceInChunk(buffer.readerIndex() - start);
        }
    }

    private void startChunk(ByteBuf buffer) {
        int lineLength = buffer.bytesBefore(HttpConstants.LF) + 1;
        if (lineLength == 0) {
            return; // Netty also waits for the rest of the line, and limits its length.
        }
        var field = CHUNK_SIZE.matcher(buffer.toString(buffer.readerIndex(), lineLength, US_ASCII));
        if (!field.lookingAt()) {
            position = Position.OUTSIDE_CHUNKS; // Netty rejects the response.
            return;
        }
        var digits = field.group(1);
        buffer.setCharSequence(buffer.readerIndex(), "0".repeat(field.end() - digits.length()) + digits, US_ASCII);
        long size = Long.parseLong(digits, 16);
        if (size == 0) {
            position = Position.OUTSIDE_CHUNKS; // Only trailers follow the last chunk.
        } else {
            position = Position.IN_CHUNK;
            remainingBytes = lineLength + size + CRLF_LENGTH;
        }
    }

    private void advanceInChunk(int bytesRead) {
        remainingBytes -= bytesRead;
        if (remainingBytes == 0) {
            position = Position.AT_CHUNK_START;
        } else if (remainingBytes < 0) {
            position = Position.OUTSIDE_CHUNKS; // Netty reads past the end of a chunk only if it is malformed.
        }
    }
}
