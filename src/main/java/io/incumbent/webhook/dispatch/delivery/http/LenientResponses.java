package io.incumbent.webhook.dispatch.delivery.http;

import io.netty.channel.ChannelPipeline;
import io.netty.channel.CombinedChannelDuplexHandler;
import io.netty.handler.codec.DefaultHeaders.NameValidator;
import io.netty.handler.codec.DefaultHeaders.ValueValidator;
import io.netty.handler.codec.http.DefaultHttpHeaders;
import io.netty.handler.codec.http.HttpDecoderConfig;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpHeadersFactory;
import io.netty.handler.codec.http.HttpRequestEncoder;

/**
 * Accepts the responses that curl, Go and browsers accept, because rejecting a success would deliver a signal again.
 * Netty's system properties would relax the server's parser too, so this class replaces the parser of one connection.
 */
final class LenientResponses implements HttpHeadersFactory {

    private static final String CODEC = "codec";
    private static final int MAX_HEADER_BYTES = 64 * 1024;

    private LenientResponses() {}

    /** Installs the parser. The connection must not have sent a request yet. */
    static void install(ChannelPipeline pipeline) {
        var config = new HttpDecoderConfig()
                .setMaxInitialLineLength(MAX_HEADER_BYTES)
                .setMaxHeaderSize(MAX_HEADER_BYTES)
                .setStrictLineParsing(false)
                .setUseRfc9112TransferEncoding(false)
                .setAllowDuplicateContentLengths(true)
                .setHeadersFactory(new LenientResponses());
        var codec = new CombinedChannelDuplexHandler<>(new PaddedChunkDecoder(config), new HttpRequestEncoder());
        pipeline.replace(CODEC, CODEC, codec);
    }

    @Override
    public HttpHeaders newHeaders() {
        return new ResponseHeaders();
    }

    @Override
    public HttpHeaders newEmptyHeaders() {
        return newHeaders();
    }

    /**
     * Headers that add "Connection: close" when the parser removes Content-Length, which it silently does if a response
     * is also chunked. The target may disagree about where such a response ends, so the connection must not be reused.
     */
    private static final class ResponseHeaders extends DefaultHttpHeaders {

        @SuppressWarnings("unchecked") // The validators accept every type.
        ResponseHeaders() {
            super(NameValidator.NOT_NULL, (ValueValidator<CharSequence>) ValueValidator.NO_VALIDATION);
        }

        @Override
        public HttpHeaders remove(CharSequence name) {
            if (HttpHeaderNames.CONTENT_LENGTH.contentEqualsIgnoreCase(name) && contains(name)) {
                set(HttpHeaderNames.CONNECTION, HttpHeaderValues.CLOSE);
            }
            return super.remove(name);
        }
    }
}
