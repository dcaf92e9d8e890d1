package io.incumbent.api.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.incumbent.platform.logging.LogCapture;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class JwtPrincipalsTest {

    @ParameterizedTest
    @CsvSource({
        "user:alice,                       user:alice",
        "group:sre,                        group:sre",
        "system:serviceaccount:ops:deploy, user:system:serviceaccount:ops:deploy",
        "system:serviceaccounts,           group:system:serviceaccounts",
        "system:serviceaccounts:ops,       group:system:serviceaccounts:ops"
    })
    void unambiguousEntryMatchesOnePrincipal(String entry, String principal) {
        assertThat(JwtPrincipals.parse("key", List.of(entry))).containsExactly(principal);
    }

    @Test
    void entryWithoutPrefixMatchesBothAndLogsWarning() {
        try (var log = new LogCapture(JwtPrincipals.class)) {
            assertThat(JwtPrincipals.parse("key", List.of("on-call", "user:alice")))
                    .containsExactlyInAnyOrder("user:on-call", "group:on-call", "user:alice");

            assertThat(log.lines())
                    .anySatisfy(line -> assertThat(line)
                            .contains("entries=on-call", "group:<name>")
                            .doesNotContain("alice"));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"user:", "group:"})
    void rejectsPrefixWithoutName(String entry) {
        assertThatThrownBy(() -> JwtPrincipals.parse("incumbent.access.operators", List.of(entry)))
                .hasMessageContaining("incumbent.access.operators contains '" + entry + "' without a name");
    }
}
