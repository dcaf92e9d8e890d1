package io.incumbent.platform.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.incumbent.documentation.ConfigurationKeys;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class EnvironmentCheckTest {

    @Test
    void reportsMisspelledKeyAndRedactsItsValue() {
        assertThat(EnvironmentCheck.findUnknownVariable(Map.of("INCUMBENT_DATABASE_PASWORD", "hunter2")))
                .hasValueSatisfying(line -> assertThat(line)
                        .startsWith("unknown setting INCUMBENT_DATABASE_PASWORD ")
                        .contains("INCUMBENT_DATABASE_PASSWORD")
                        .doesNotContain("hunter2"));
    }

    @ParameterizedTest
    @CsvSource({
        "INCUMBENT_TTL, INCUMBENT_ELECTION_TTL",
        "INCUMBENT_DATABASE_USER, INCUMBENT_DATABASE_USERNAME",
        "INCUMBENT_REDIS_PASSWORD, QUARKUS_REDIS_PASSWORD",
        "INCUMBENT_LOG_LEVEL, QUARKUS_LOG_LEVEL",
        "incumbent.election.tll, incumbent.election.ttl?",
        "INCUMBENT_PORT, QUARKUS_HTTP_PORT"
    })
    void suggestsVariableThatContainsSameWords(String guess, String variable) {
        assertThat(EnvironmentCheck.findUnknownVariable(Map.of(guess, "1")))
                .hasValueSatisfying(line -> assertThat(line).contains("Did you mean ", variable));
    }

    /** With such a suggestion, a password would be used as a file name and printed in the next error. */
    @ParameterizedTest
    @ValueSource(strings = {"INCUMBENT_REDIS_PWD", "INCUMBENT_REDIS_URL", "INCUMBENT_REDIS_PASSWORD"})
    void doesNotSuggestUnrelatedSetting(String guess) {
        assertThat(EnvironmentCheck.findUnknownVariable(Map.of(guess, "1")))
                .hasValueSatisfying(line -> assertThat(line).doesNotContain("_CA", "_KEY", "_FILE"));
    }

    @Test
    void acceptsKnownKeysAndUnrelatedVariables() {
        assertThat(EnvironmentCheck.findUnknownVariable(Map.of(
                        "INCUMBENT_ELECTION_CALL_TIMEOUT", "1s",
                        "INCUMBENT_SOURCES_SHOP_SECRETS_0_", "a",
                        "INCUMBENT_SCHEDULES_REPORT_CRON", "0 6 * * *",
                        "incumbent.schedules.my-report.cron", "0 6 * * *",
                        "INCUMBENT_REDIS_HOSTS_0_", "redis://a:1",
                        "INCUMBENT_TERM", "7",
                        "INCUMBENT_GROUP", "a",
                        "INCUMBENT_INSTANCE", "a-12345678",
                        "QUARKUS_HTTP_PORT", "1",
                        "PATH", "/bin")))
                .isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"INCUMBENT_SIGNALS_SECRETS", "INCUMBENT_SOURCES_SHOP_SECRETS"})
    void rejectsListElementThatWouldBeIgnored(String list) {
        assertThat(EnvironmentCheck.findUnknownVariable(Map.of(list + "_0", "hunter2")))
                .hasValueSatisfying(line -> assertThat(line).endsWith(list + "=first,second"));
    }

    /** SmallRye Config cannot map a variable with a multiword schedule name to a key, and would silently ignore it. */
    @Test
    void suggestsDottedKeyForAmbiguousScheduleVariable() {
        assertThat(EnvironmentCheck.findUnknownVariable(Map.of("INCUMBENT_SCHEDULES_MY_REPORT_CRON", "0 6 * * *")))
                .hasValueSatisfying(line -> assertThat(line).endsWith(" as in incumbent.schedules.my-report.cron"));
        assertThat(EnvironmentCheck.findUnknownVariable(Map.of("INCUMBENT_SCHEDULES_REPORT_CORN", "0 6 * * *")))
                .hasValueSatisfying(line -> assertThat(line).endsWith("Did you mean INCUMBENT_SCHEDULES_*_CRON?"));
    }

    @ParameterizedTest
    @CsvSource({
        "INCUMBENT_GROUP, 'INCUMBENT_ELECTION_GROUP? Each group elects its own leader, so stop all instances'",
        "INCUMBENT_INSTANCE, INCUMBENT_INSTANCE_NAME?",
        "INCUMBANT_ELECTION_TTL, INCUMBENT_ELECTION_TTL?",
        "QUARKUS_REDIS_PASWORD, QUARKUS_REDIS_PASSWORD?",
        "incumbent_election_tll, INCUMBENT_ELECTION_TTL?",
        "_PROD_INCUMBENT_ELECTION_TLL, INCUMBENT_ELECTION_TTL?"
    })
    void warnsAboutVariableThatIsIgnored(String name, String suggestion) {
        var environment = Map.of(name, "hunter2");

        assertThat(EnvironmentCheck.findUnknownVariable(environment)).isEmpty();
        assertThat(EnvironmentCheck.findIgnoredVariables(environment))
                .singleElement()
                .asString()
                .startsWith(name + " is ignored. Did you mean " + suggestion)
                .doesNotContain("hunter2");
    }

    @Test
    void doesNotWarnAboutSettingsOrVariablesOfRunCommand() {
        assertThat(EnvironmentCheck.findIgnoredVariables(Map.of(
                        "INCUMBENT_TERM", "7",
                        "INCUMBENT_GROUP", "a",
                        "INCUMBENT_INSTANCE", "a-12345678",
                        "incumbent_election_ttl", "9s",
                        "incumbent.schedules.my-report.cron", "0 6 * * *",
                        "_PROD_INCUMBENT_ELECTION_TTL", "9s",
                        "QUARKUS_REDIS_PASSWORD", "hunter2",
                        "QUARKUS_HTTP_CORS", "true",
                        "INCUMBENT", "/opt/incumbent",
                        "_", "/bin/env")))
                .isEmpty();
    }

    @Test
    void acceptsKubernetesServiceVariables() {
        assertThat(EnvironmentCheck.findUnknownVariable(Map.of(
                        "INCUMBENT_SERVICE_HOST", "10.0.0.1",
                        "INCUMBENT_SERVICE_PORT", "8080",
                        "INCUMBENT_SERVICE_PORT_HTTP", "8080",
                        "INCUMBENT_PORT", "tcp://10.0.0.1:8080",
                        "INCUMBENT_REDIS_PORT_6379_TCP", "tcp://10.0.0.2:6379",
                        "INCUMBENT_REDIS_PORT_6379_TCP_ADDR", "10.0.0.2")))
                .isEmpty();
        assertThat(EnvironmentCheck.findUnknownVariable(Map.of("INCUMBENT_REDIS_PORT", "6379")))
                .isPresent();
    }

    @Test
    void knownKeysMatchConfigurationInterfaces() throws Exception {
        assertThat(ConfigKeys.ALL)
                .as("run `make generate`")
                .containsExactlyInAnyOrderElementsOf(
                        ConfigurationKeys.withDefaults().keySet());
    }
}
