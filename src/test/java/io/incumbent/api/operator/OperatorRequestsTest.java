package io.incumbent.api.operator;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.incumbent.api.http.ProblemException;
import io.incumbent.api.operator.OperatorRequests.StepDownRequest;
import io.incumbent.api.operator.OperatorRequests.TransferRequest;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class OperatorRequestsTest {

    @ParameterizedTest
    @ValueSource(longs = {1, 1_000_000_000_005L, 999_999_999_999_999_999L})
    void acceptsEveryTermThatCanBeIssued(long term) {
        assertThat(StepDownRequest.parse(bytes("{\"term\":" + term + "}")).term())
                .contains(term);
        assertThat(TransferRequest.parse(bytes("{\"to\":\"a\",\"term\":" + term + "}"))
                        .term())
                .contains(term);
    }

    @ParameterizedTest
    @ValueSource(strings = {"0", "1.5", "1000000000000000000", "18446744073709551623", "1e400", "\"7\""})
    void rejectsInvalidTerm(String term) {
        assertThatThrownBy(() -> StepDownRequest.parse(bytes("{\"term\":" + term + "}")))
                .isInstanceOf(ProblemException.class);
    }

    private static byte[] bytes(String body) {
        return body.getBytes(UTF_8);
    }
}
