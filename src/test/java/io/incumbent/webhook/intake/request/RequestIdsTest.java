package io.incumbent.webhook.intake.request;

import static org.assertj.core.api.Assertions.assertThat;

import io.incumbent.platform.logging.LogCapture;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RequestIdsTest {

    @ParameterizedTest
    @ValueSource(
            strings = {
                "$request_id",
                "edge-${request_id}",
                "$(uuidgen)",
                "%[uuid]",
                "%ID",
                "%{UNIQUE_ID}e",
                "%REQ(x-request-id)%",
                "{http.request.uuid}",
                "{{ uuidv4 }}",
                "<request-id>",
                "(null)"
            })
    void ignoresAndReportsPlaceholder(String id) {
        try (var log = new LogCapture(RequestIds.class)) {
            assertThat(new RequestIds().find(_ -> List.of(id))).isEmpty();
            assertThat(log.lines()).anyMatch(line -> line.contains("unexpanded placeholder") && line.contains(id));
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "7",
                "444535f9378a3dfa1b8604bc9e05a303",
                "{8E03978E-40D5-43E8-BC93-6894A57F9324}",
                "7F000001:8296_7F00001E:1F90_4F7B0A69_0003:790A",
                "Root=1-67891233-abcdef01",
                "Zm9v@-+/=",
                "Zm9v%3D"
            })
    void acceptsGeneratedId(String id) {
        assertThat(new RequestIds().find(_ -> List.of(" ", id))).contains(id);
    }
}
