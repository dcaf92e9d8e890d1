package io.incumbent.webhook.intake.request;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FormDataTest {

    @ParameterizedTest
    @CsvSource({
        "b=2&a=1, a1b2",
        "a=2&a=1&a=2, a1a2",
        "a=1#&b=2;c=3, a1#b2;c=3",
        "a=x+y%2B%C3%BC, ax y+ü",
        "a=100%&b=%zz&c=%4, a100%b%zzc%4",
        "&&a&b=, ab",
    })
    void concatenatesSortedPairs(String body, String expected) {
        assertThat(parse(body).sortedPairs()).asString(UTF_8).isEqualTo(expected);
    }

    @Test
    void neverReturnsPartOfForm() {
        var largest = "a=1&".repeat(FormData.MAX_FIELDS - 1) + "last=1";

        assertThat(parse(largest).first("last")).contains("1".getBytes(UTF_8));
        assertThat(parse(largest + "&extra=1")).isEqualTo(FormData.EMPTY);
    }

    private static FormData parse(String body) {
        return FormData.parse(body.getBytes(UTF_8));
    }
}
