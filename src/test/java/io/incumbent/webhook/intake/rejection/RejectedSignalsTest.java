package io.incumbent.webhook.intake.rejection;

import static org.assertj.core.api.Assertions.assertThat;

import io.incumbent.platform.logging.LogCapture;
import io.incumbent.webhook.intake.IntakeResult;
import io.incumbent.webhook.intake.IntakeResult.MatchedBy;
import io.incumbent.webhook.intake.parse.SignalRequests;
import io.incumbent.webhook.intake.parse.SourceRequests;
import io.incumbent.webhook.intake.rejection.RejectedSignals.Rejection;
import io.incumbent.webhook.intake.rejection.RejectedSignals.Sender;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RejectedSignalsTest {

    private static final UUID SIGNAL_ID = UUID.fromString("019ab3d4-7c0e-7000-9f1c-3b0f5ad1c2e4");
    private static final Sender SHOP_SENDER = new Sender(List.of("shop"), "10.0.0.7", Optional.empty(), true);

    private final SimpleMeterRegistry meters = new SimpleMeterRegistry();
    private final AtomicLong now = new AtomicLong();
    private final List<String> losses = new ArrayList<>();
    private final RejectedSignals rejections =
            new RejectedSignals(meters, now::get, (source, reason, _) -> losses.add(source + " " + reason));

    @Test
    void throttlesLoggingButCountsEveryRejection() {
        var invalidNumber = parseAndReject("{\"price\": NaN}", Map.of());
        try (var log = new LogCapture(RejectedSignals.class)) {
            rejections.record(invalidNumber, SHOP_SENDER);
            rejections.record(invalidNumber, SHOP_SENDER);
            rejections.record(toRejection(new IntakeResult.Duplicate(SIGNAL_ID, MatchedBy.BODY)), SHOP_SENDER);
            now.addAndGet(Duration.ofMinutes(1).toNanos());
            rejections.record(invalidNumber, SHOP_SENDER);

            assertThat(log.lines()).hasSize(3);
            assertThat(log.lines().getFirst())
                    .startsWith("WARN signal not taken reason=malformed source=\"shop\" address=10.0.0.7 detail=\"")
                    .contains("line 1, column", "NaN", "null");
            assertThat(log.lines().get(1)).contains("reason=equal_body", SIGNAL_ID.toString());
            assertThat(log.lines().getLast()).endsWith(" leftOut=1");
        }
        assertThat(rejectionCount("malformed")).isEqualTo(3);
        assertThat(rejectionCount("equal_body")).isEqualTo(1);
        assertThat(losses).hasSize(3).containsOnly("shop malformed");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            tradingview | {"price": NaN, "secret" : "SECRET"}               | true
            tradingview | {"secret": "SECRET", "price": {{close}}           | true
            tradingview | {"price": NaN, "secret": "wrong"}                 | false
            tradingview | {"secret": "wrong", "secret": "SECRET", "a": NaN} | false
            tradingview | {"secret":                                        | false
            github      | signed                                            | true
            github      | forged                                            | false
            """)
    void recognizesSenderOfMalformedBody(String scheme, String body, boolean authenticated) {
        var parser = SourceRequests.parser("scheme=" + scheme + "; body=json; secret=" + SourceRequests.SECRET);
        var request = SourceRequests.request(
                "s",
                body.replace("SECRET", SourceRequests.SECRET),
                "X-Hub-Signature-256",
                "sha256=" + SourceRequests.hmac("signed"));

        var _ = SignalRequests.parseInvalid(parser, request);

        assertThat(request.head().authenticated().get()).isEqualTo(authenticated);
    }

    @Test
    void sanitizesLoggedRejection() {
        var bearerSettings = Map.of("authentication", "bearer", "bearer-tokens", "correct-horse-battery");
        var sender =
                new Sender(List.of("a\" reason=b\n", "x".repeat(5000)), "::1", Optional.of("1.2.3.4\r\nWARN"), false);
        try (var log = new LogCapture(RejectedSignals.class)) {
            rejections.record(parseAndReject("{\"password\": hunter2}", Map.of()), sender);
            rejections.record(parseAndReject("{}", bearerSettings), sender);

            assertThat(log.lines())
                    .hasSize(2)
                    .allSatisfy(line -> assertThat(line)
                            .contains("source=\"a' reason=b?,xx", "forwardedFor=\"1.2.3.4??WARN\"")
                            .hasSizeLessThan(1000)
                            .doesNotContain("hunter2", "wrong-horse", "\n"));
        }
    }

    @Test
    void doesNotCountStoredOrRetryableResultsAsRejections() {
        assertThat(List.of(
                        new IntakeResult.Accepted(SIGNAL_ID, Optional.empty()),
                        new IntakeResult.Duplicate(SIGNAL_ID, MatchedBy.KEY),
                        new IntakeResult.Overloaded(),
                        new IntakeResult.Unavailable()))
                .allSatisfy(result -> assertThat(Rejection.of(result)).isEmpty());
    }

    private static Rejection parseAndReject(String body, Map<String, String> settings) {
        return toRejection(SignalRequests.parseInvalid(
                SignalRequests.parser(settings),
                SignalRequests.of(body, "Authorization", "Bearer wrong-horse-battery")));
    }

    private static Rejection toRejection(IntakeResult result) {
        return Rejection.of(result).orElseThrow();
    }

    private double rejectionCount(String reason) {
        return meters.get("incumbent.signals.refused")
                .tag("reason", reason)
                .counter()
                .count();
    }
}
