package io.incumbent.webhook.intake.signature;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SignedContentTest {

    @ParameterizedTest
    @CsvSource({
        "https://a:8443/x:1, https://a:8443/x:1, https://a/x:1",
        "https://a/x, https://a:443/x, https://a/x",
        "http://[::1], http://[::1]:80, http://[::1]"
    })
    void derivesTheUrlWithAndWithoutThePort(String url, String withPort, String withoutPort) {
        assertThat(SignedContent.parse("signed", "{url-any-port}", () -> url).parts())
                .startsWith(new SignedContent.Part.UrlWithAnyPort(withPort, withoutPort));
    }
}
