package io.incumbent.webhook.intake.signature;

import static org.assertj.core.api.Assertions.assertThat;

import io.incumbent.webhook.intake.request.FormData;
import io.incumbent.webhook.intake.request.RequestValues;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Tests the limit on the work that an unauthenticated request can cause. */
class SignatureVerifierTest {

    private final List<String> verified = new ArrayList<>();

    private final VerificationKey publicKey = new VerificationKey() {
        @Override
        public boolean verifies(List<byte[]> content, List<String> signatures) {
            verified.addAll(signatures);
            return false;
        }

        @Override
        public boolean isPublic() {
            return true;
        }
    };

    private final SignatureVerifier verifier =
            new SignatureVerifier(SignatureFormat.standardWebhooks(), List.of(publicKey));

    @Test
    void verifiesSignaturesUpToLimit() {
        assertThat(verify(List.of("a b c d e"))).startsWith("Invalid signature");
        assertThat(verified).hasSize(5);
    }

    @Test
    void rejectsTooManySignaturesWithoutVerifyingAny() {
        assertThat(verify(List.of("a ".repeat(150)))).startsWith("Too many signatures");
        assertThat(verify(Collections.nCopies(6, "a"))).startsWith("Too many signatures");
        assertThat(verified).isEmpty();
    }

    private String verify(List<String> signatureHeaders) {
        var headers = Map.of(
                "webhook-id", List.of("1"), "webhook-timestamp", List.of("0"), "webhook-signature", signatureHeaders);
        var request = new RequestValues(
                name -> headers.getOrDefault(name, List.of()), _ -> List.of(), Optional.empty(), FormData.EMPTY);
        return verifier.findError(request, new byte[0], Instant.EPOCH, Duration.ofMinutes(5))
                .orElseThrow()
                .detail();
    }
}
