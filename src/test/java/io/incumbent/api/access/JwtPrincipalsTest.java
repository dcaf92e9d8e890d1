package io.incumbent.api.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quarkus.runtime.configuration.ConfigurationException;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class JwtPrincipalsTest {

    @ParameterizedTest
    @CsvSource({
        "user:alice,                       user:alice",
        "' group:sre',                     group:sre",
        "group:sre,                        group:sre",
        "system:serviceaccount:ops:deploy, user:system:serviceaccount:ops:deploy",
        "system:serviceaccounts,           group:system:serviceaccounts",
        "system:serviceaccounts:ops,       group:system:serviceaccounts:ops"
    })
    void unambiguousEntryMatchesOnePrincipal(String entry, String principal) {
        assertThat(JwtPrincipals.parse("key", List.of(entry))).containsExactly(principal);
    }

    @ParameterizedTest
    @ValueSource(strings = {"on-call", "system:masters", "system:serviceaccounts-ops", "User:alice"})
    void rejectsEntryThatCouldBeUserOrGroup(String entry) {
        assertThatThrownBy(() -> JwtPrincipals.parse("incumbent.access.operators", List.of("user:alice", entry)))
                .isInstanceOf(ConfigurationException.class)
                .hasMessageContainingAll("incumbent.access.operators", "user:" + entry, "group:" + entry);
    }

    @ParameterizedTest
    @ValueSource(strings = {"user:", "group:"})
    void rejectsPrefixWithoutName(String entry) {
        assertThatThrownBy(() -> JwtPrincipals.parse("incumbent.access.operators", List.of(entry)))
                .hasMessageContaining("incumbent.access.operators contains '" + entry + "' without a name");
    }
}
