package io.incumbent.platform.logging;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.api.Test;

class LogMessageTest {

    @Test
    void preservesFieldOrder() {
        var message = LogMessage.of("changed")
                .with("term", 7)
                .withQuoted("old", "a b")
                .append(": 100% done");

        assertThat(message.text()).isEqualTo("changed term=7 old=\"a b\": 100% done");
        assertThat(message.fields()).containsExactly(Map.entry("term", "7"), Map.entry("old", "a b"));
    }

    @Test
    void treatsTextAndValuesAsLiterals() {
        var message = LogMessage.of("failed host=x")
                .withQuoted("error", "a\" term=9 b=\"c")
                .append(" d=e");

        assertThat(message.fields()).containsOnly(Map.entry("error", "a\" term=9 b=\"c"));
    }

    @Test
    void keepsTextAndValuesOnOneLine() {
        var message =
                LogMessage.of("first\nsecond").with("name", "a\r\nb\u001b").append(" third\u2028fourth");

        assertThat(message.text()).isEqualTo("first second name=a b third fourth");
        assertThat(message.fields()).containsOnly(Map.entry("name", "a b"));
    }

    @Test
    void keepsFirstValueOfRepeatedKey() {
        var cause = LogMessage.of("cause").with("a", 3).with("b", 4);
        var message =
                LogMessage.of("event").with("a", 1).with("a", 2).append(": ").append(cause);

        assertThat(message.text()).isEqualTo("event a=1 a=2: cause a=3 b=4");
        assertThat(message.fields()).containsExactly(Map.entry("a", "1"), Map.entry("b", "4"));
    }

    @Test
    void addingFieldDoesNotModifyOriginalMessage() {
        var original = LogMessage.of("failed").with("a", 1);

        assertThat(original.with("b", 2).text()).isEqualTo("failed a=1 b=2");
        assertThat(original).isEqualTo(LogMessage.of("failed").with("a", 1));
    }
}
