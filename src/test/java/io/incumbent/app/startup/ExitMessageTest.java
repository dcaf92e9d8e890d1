package io.incumbent.app.startup;

import static org.assertj.core.api.Assertions.assertThat;

import io.vertx.core.json.JsonObject;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Tests the message that a process prints when it cannot start. */
class ExitMessageTest {

    private static final String MESSAGE = "incumbent cannot start: incumbent.election.ttl is \"x\"\nand that is wrong";

    @Test
    void printsPlainTextByDefault() {
        assertThat(ExitMessage.format(Map.of(), MESSAGE)).isEqualTo(MESSAGE);
        assertThat(ExitMessage.format(Map.of("INCUMBENT_LOG_JSON", "false"), MESSAGE))
                .isEqualTo(MESSAGE);
    }

    @Test
    void printsOneJsonLineWithLogFields() {
        var line = ExitMessage.format(Map.of("INCUMBENT_LOG_JSON", "true"), MESSAGE);

        assertThat(line).doesNotContain("\n");
        assertThat(new JsonObject(line).getString("message")).isEqualTo(MESSAGE);
        assertThat(new JsonObject(line).fieldNames()).contains("timestamp", "loggerName", "level", "message", "fields");
    }
}
