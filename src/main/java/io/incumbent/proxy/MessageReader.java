package io.incumbent.proxy;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.buffer.UnpooledHeapByteBuf;
import io.netty.handler.codec.http.DefaultHttpContent;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpDecoderConfig;
import io.netty.handler.codec.http.HttpMessage;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpRequestDecoder;
import io.netty.handler.codec.http.HttpResponseDecoder;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.util.AsciiString;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Holds the bytes that a connection has received, and runs Netty's decoder on demand. In a pipeline, the decoder would
 * decode all bytes immediately, and the objects for tiny chunks or pipelined requests are many times their size.
 */
final class MessageReader {

    private static final int MAX_LINE_BYTES = 16 * 1024;
    private static final int MAX_HEADER_BYTES = 32 * 1024;

    /** The size of the objects that represent a header, without its text. */
    private static final int BYTES_PER_HEADER = 128;

    enum Format {
        REQUESTS,
        RESPONSES,
        RESPONSES_TO_HEAD,
        /** The bytes of a WebSocket, which are returned as one endless body. */
        OPAQUE
    }

    private final List<Object> decoded = new ArrayList<>(2);
    private Format format = Format.REQUESTS;

    /** On the heap and not pooled, so neither this buffer nor its slices have to be released. */
    private ByteBuf input = Unpooled.EMPTY_BUFFER;

    /** Each message gets a new decoder, because a decoder's line buffer never shrinks. */
    private @Nullable Decoder decoder;

    private long lineBufferBytes;

    /** The estimated size of the lines and header objects that the decoder holds until a part is complete. */
    private long partialBytes;

    private long lastPartBytes;
    private boolean needsInput;

    /** Sets the format of the bytes that follow. */
    void expect(Format next) {
        format = next;
        decoded.clear();
        disposeDecoder();
    }

    void append(ByteBuf bytes) {
        input = input.isReadable() ? input.discardReadBytes().writeBytes(bytes) : copy(bytes);
        needsInput = false;
    }

    /** Returns the next part (a head or a body chunk), which is valid until the next append, or null if none. */
    @Nullable
    HttpObject next() {
        boolean progress = true;
        while (decoded.isEmpty() && input.isReadable() && progress) {
            progress = decode();
        }
        needsInput = decoded.isEmpty();
        if (!input.isReadable()) {
            input = Unpooled.EMPTY_BUFFER;
        } else if (needsInput && input.readerIndex() > 0) {
            input = copy(input); // Only an incomplete line is left, which must not retain a large buffer.
        }
        return needsInput ? null : (HttpObject) decoded.removeFirst();
    }

    /** Runs the decoder once and updates the memory estimates. Returns whether any input was consumed. */
    private boolean decode() {
        int available = input.readableBytes();
        if (format == Format.OPAQUE) {
            decoded.add(new DefaultHttpContent(input.readRetainedSlice(available)));
            return true;
        }
        if (decoder == null) {
            decoder = newDecoder();
        }
        try {
            decoder.decodeInput();
        } catch (Exception e) { // Not caused by invalid input, which Netty reports in the decoded object.
            throw new IllegalStateException(e);
        }
        int consumed = available - input.readableBytes();
        var part = decoded.isEmpty() ? null : decoded.getLast();
        int bodyBytes = part instanceof HttpContent chunk ? chunk.content().readableBytes() : 0;
        int lineBytes = consumed - bodyBytes;
        lineBufferBytes = Math.max(lineBufferBytes, 2L * lineBytes); // The line buffer grows by doubling.
        partialBytes += lineBytes;
        if (part != null) {
            lastPartBytes = partialBytes;
            partialBytes = 0;
        }
        if (part instanceof LastHttpContent) {
            disposeDecoder();
        }
        return consumed > 0;
    }

    private Decoder newDecoder() {
        var config = new HttpDecoderConfig()
                .setMaxInitialLineLength(MAX_LINE_BYTES)
                .setMaxHeaderSize(MAX_HEADER_BYTES)
                .setAllowDuplicateContentLengths(format != Format.REQUESTS)
                .setMaxChunkSize(Integer.MAX_VALUE);
        return format == Format.REQUESTS ? new RequestDecoder(config) : new ResponseDecoder(config);
    }

    private void disposeDecoder() {
        try {
            if (decoder != null) {
                decoder.dispose();
            }
        } catch (Exception e) {
            throw new IllegalStateException(e);
        }
        decoder = null;
        lineBufferBytes = 0;
        partialBytes = 0;
    }

    private static ByteBuf copy(ByteBuf bytes) {
        return new UnpooledHeapByteBuf(UnpooledByteBufAllocator.DEFAULT, bytes.readableBytes(), Integer.MAX_VALUE)
                .writeBytes(bytes);
    }

    void clear() {
        expect(Format.OPAQUE);
        input = Unpooled.EMPTY_BUFFER;
    }

    boolean needsInput() {
        return needsInput;
    }

    boolean isEmpty() {
        return !input.isReadable();
    }

    int bufferBytes() {
        return input.capacity();
    }

    /** Estimates the memory of the decoder, including incomplete headers or trailers. */
    long decoderBytes() {
        return lineBufferBytes + partialBytes;
    }

    /** Estimates the memory of the headers that {@link #next} has just returned. */
    long lastHeadBytes() {
        return lastPartBytes;
    }

    /** Gives access to the protected methods of Netty's decoders, which do not use their context argument. */
    private interface Decoder {

        void decodeInput() throws Exception;

        void dispose() throws Exception;
    }

    private final class RequestDecoder extends HttpRequestDecoder implements Decoder {

        RequestDecoder(HttpDecoderConfig config) {
            super(config);
        }

        @Override
        protected AsciiString splitHeaderName(byte[] line, int start, int length) {
            partialBytes += BYTES_PER_HEADER;
            return super.splitHeaderName(line, start, length);
        }

        @Override
        public void decodeInput() throws Exception {
            decode(null, input, decoded);
        }

        @Override
        public void dispose() throws Exception {
            handlerRemoved0(null);
        }
    }

    private final class ResponseDecoder extends HttpResponseDecoder implements Decoder {

        ResponseDecoder(HttpDecoderConfig config) {
            super(config);
        }

        @Override
        protected boolean isContentAlwaysEmpty(HttpMessage message) {
            return format == Format.RESPONSES_TO_HEAD || super.isContentAlwaysEmpty(message);
        }

        @Override
        protected AsciiString splitHeaderName(byte[] line, int start, int length) {
            partialBytes += BYTES_PER_HEADER;
            return super.splitHeaderName(line, start, length);
        }

        @Override
        public void decodeInput() throws Exception {
            decode(null, input, decoded);
        }

        @Override
        public void dispose() throws Exception {
            handlerRemoved0(null);
        }
    }
}
