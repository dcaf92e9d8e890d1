package io.incumbent.webhook.intake.source;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.incumbent.webhook.intake.json.JsonPointer;
import io.incumbent.webhook.signal.SignalBody;
import java.util.List;
import org.junit.jupiter.api.Test;

class BodySecretTest {

    @Test
    void removesOnlyTheSecretsBetweenCharactersOfEveryLength() {
        var secret = new BodySecret(JsonPointer.of("key", "/*/secret"), List.of("sé😀"));
        var template = "\uFEFF[{\"é€\": \"😀\", \"secret\": \"%s\"}, {\"secret\":\"%s\", \"€\": 1}]";

        var redacted = secret.verifyAndRedact(
                new SignalBody(template.formatted("sé😀", "\\u0073é😀").getBytes(UTF_8)));

        assertThat(redacted).map(it -> new String(it.bytes(), UTF_8)).contains(template.formatted("", ""));
    }
}
