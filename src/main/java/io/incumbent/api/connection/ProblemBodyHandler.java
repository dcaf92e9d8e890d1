package io.incumbent.api.connection;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.incumbent.api.http.Problem;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.handler.codec.DateFormatter;
import java.time.Instant;
import java.util.Date;
import java.util.regex.Pattern;

/**
 * Adds a problem body to the HTTP/1 errors that the server sends without calling any handler, such as those for a
 * malformed request or for a request line or header that is too long.
 */
final class ProblemBodyHandler extends ChannelOutboundHandlerAdapter {

    private static final String STATUS_LINE_PREFIX = "HTTP/1.1 ";
    private static final String END_OF_HEADERS = "\r\n\r\n";
    private static final int STATUS_CODE_LENGTH = 3;

    /** Identifies a response that already has a body. */
    private static final Pattern CONTENT_TYPE_HEADER = Pattern.compile("(?i)\r\ncontent-type:");

    private static final Pattern REPLACED_HEADERS =
            Pattern.compile("(?i)\r\n(content-length|cache-control|date):[^\r]*");

    @Override
    public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
        var _ = context.write(
                message instanceof ByteBuf bytes && isClientError(bytes) ? withProblemBody(bytes) : message, promise);
    }

    /** Checks for a 4xx status line of HTTP/1.0 or 1.1. This runs for every response, so it reads only a few bytes. */
    private static boolean isClientError(ByteBuf bytes) {
        int start = bytes.readerIndex();
        return bytes.readableBytes() > STATUS_LINE_PREFIX.length() + STATUS_CODE_LENGTH
                && bytes.getByte(start + STATUS_LINE_PREFIX.length()) == '4'
                && bytes.toString(start, "HTTP/1.".length(), ISO_8859_1).equals("HTTP/1.");
    }

    private static ByteBuf withProblemBody(ByteBuf bytes) {
        var head = bytes.toString(ISO_8859_1);
        if (!head.endsWith(END_OF_HEADERS) || CONTENT_TYPE_HEADER.matcher(head).find()) {
            return bytes;
        }
        int status = Integer.parseInt(
                head.substring(STATUS_LINE_PREFIX.length(), STATUS_LINE_PREFIX.length() + STATUS_CODE_LENGTH));
        bytes.release();
        var keptHeaders = REPLACED_HEADERS
                .matcher(head.substring(0, head.length() - END_OF_HEADERS.length()))
                .replaceAll("");
        var json = Problem.of(status).toJson();
        var response = keptHeaders
                + "\r\ncontent-type: " + Problem.MEDIA_TYPE
                + "\r\ncache-control: no-store"
                + "\r\ndate: " + DateFormatter.format(Date.from(Instant.now()))
                + "\r\ncontent-length: " + json.getBytes(UTF_8).length
                + END_OF_HEADERS + json;
        return Unpooled.copiedBuffer(response, UTF_8);
    }
}
