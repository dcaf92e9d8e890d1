package io.incumbent.api.access;

import static org.assertj.core.api.Assertions.assertThat;

import io.incumbent.platform.config.TestConfig;
import io.incumbent.platform.logging.LogCapture;
import io.incumbent.platform.tls.NeedsOpenssl;
import io.incumbent.platform.tls.TestCa;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@NeedsOpenssl
class JwtVerifierTest {

    @Test
    void warnsIfCaDoesNotApplyToKeySet(@TempDir Path directory) throws Exception {
        var config = TestConfig.of(
                AccessConfig.class,
                Map.of(
                        "incumbent.access.issuer", "issuer",
                        "incumbent.access.audience", "audience",
                        "incumbent.access.ca",
                                TestCa.create(directory, "ca").certificate().toString()));

        try (var log = new LogCapture(AccessConfig.class)) {
            var _ = new JwtVerifier("http://127.0.0.1:1/keys", new SigningKeys(), config);

            assertThat(log.lines()).singleElement().asString().contains("incumbent.access.keys", "incumbent.access.ca");
        }
    }
}
