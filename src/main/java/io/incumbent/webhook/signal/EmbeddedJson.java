package io.incumbent.webhook.signal;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.databind.JsonSerializable;
import com.fasterxml.jackson.databind.SerializerProvider;
import com.fasterxml.jackson.databind.jsontype.TypeSerializer;
import io.quarkus.runtime.annotations.RegisterForReflection;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CodingErrorAction;

/**
 * A JSON body that is embedded in a response as it was received, which preserves the precision of its numbers. It is
 * written in chunks, because decoding all of it at once takes up to four times its size.
 */
@RegisterForReflection
public record EmbeddedJson(SignalBody body) implements JsonSerializable {

    public static final EmbeddedJson NULL = new EmbeddedJson(new SignalBody("null".getBytes(UTF_8)));

    private static final int CHUNK_LENGTH = 1024;

    @Override
    public void serialize(JsonGenerator json, SerializerProvider provider) throws IOException {
        json.writeRawValue(""); // Writes the separator that precedes a value, which writeRaw omits.
        var decoder = UTF_8.newDecoder().onMalformedInput(CodingErrorAction.REPLACE);
        var bytes = ByteBuffer.wrap(body.bytes());
        var chunk = CharBuffer.allocate(CHUNK_LENGTH);
        while (bytes.hasRemaining()) {
            var _ = decoder.decode(bytes, chunk.clear(), /* endOfInput= */ true); // Never splits a surrogate pair.
            json.writeRaw(chunk.array(), 0, chunk.position());
        }
    }

    @Override
    public void serializeWithType(JsonGenerator json, SerializerProvider provider, TypeSerializer type)
            throws IOException {
        serialize(json, provider);
    }
}
