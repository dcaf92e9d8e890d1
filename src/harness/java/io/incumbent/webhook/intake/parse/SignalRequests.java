package io.incumbent.webhook.intake.parse;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.incumbent.platform.config.TestConfig;
import io.incumbent.webhook.intake.IntakeRequest;
import io.incumbent.webhook.intake.IntakeResult.InvalidRequest;
import io.incumbent.webhook.intake.SenderConnection;
import io.incumbent.webhook.intake.SignalsConfig;
import io.incumbent.webhook.intake.row.NewSignal;
import io.incumbent.webhook.signal.SignalBody;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.function.Supplier;

/** Test helpers that build intake requests and configure parsers for them. */
public final class SignalRequests {

    /** The timestamp of the published Standard Webhooks test vector. */
    public static final Instant SIGNED_AT = Instant.ofEpochSecond(1614265330);

    private SignalRequests() {}

    public static TestParser parser(Map<String, String> settings) {
        return parser(settings, false, InstantSource.fixed(SIGNED_AT));
    }

    public static TestParser parser(Map<String, String> settings, boolean production, InstantSource clock) {
        var values = new HashMap<String, String>();
        settings.forEach((key, value) -> values.put("incumbent.signals." + key, value));
        return new TestParser(TestConfig.of(SignalsConfig.class, values), Map.of(), production, clock);
    }

    public static IntakeRequest of(String body) {
        return of(body.getBytes(UTF_8), Map.of());
    }

    public static IntakeRequest of(String body, String header, String... values) {
        return of(body.getBytes(UTF_8), Map.of(header, List.of(values)));
    }

    public static IntakeRequest of(byte[] body, Map<String, List<String>> headers) {
        var lowercaseHeaders = new HashMap<String, List<String>>();
        headers.forEach((name, values) -> lowercaseHeaders.put(name.toLowerCase(Locale.ROOT), values));
        return of(
                head(
                        List.of(),
                        name -> lowercaseHeaders.getOrDefault(name.toLowerCase(Locale.ROOT), List.of()),
                        _ -> List.of(),
                        Optional.of("application/json"),
                        List::of),
                new SignalBody(body));
    }

    /** Returns a request from a sender that stays connected. */
    public static IntakeRequest of(IntakeRequest.Head head, SignalBody body) {
        var sender = new SenderConnection(() -> Duration.ZERO, () -> true, Runnable::run);
        return new IntakeRequest(head, body, sender, new CompletableFuture<>());
    }

    public static IntakeRequest.Head head(
            List<String> sourceNames,
            Function<String, List<String>> headers,
            Function<String, List<String>> query,
            Optional<String> contentType,
            Supplier<List<Map.Entry<String, String>>> allHeaders) {
        return new IntakeRequest.Head(
                sourceNames, /* namedInPath= */ false, headers, query, contentType, allHeaders, new AtomicBoolean());
    }

    public static IntakeRequest withSources(List<String> sourceNames) {
        return of(
                head(sourceNames, _ -> List.of(), _ -> List.of(), Optional.empty(), List::of),
                new SignalBody("{}".getBytes(UTF_8)));
    }

    public static NewSignal parseValid(TestParser parser, IntakeRequest request) {
        try {
            return parser.parse(request);
        } catch (InvalidRequestException e) {
            throw new AssertionError("unexpectedly rejected: " + e.result());
        }
    }

    public static InvalidRequest parseInvalid(TestParser parser, IntakeRequest request) {
        try {
            throw new AssertionError("unexpectedly accepted: " + parser.parse(request));
        } catch (InvalidRequestException e) {
            return e.result();
        }
    }

    public static boolean isAccepted(TestParser parser, IntakeRequest request) {
        try {
            parser.parse(request);
            return true;
        } catch (InvalidRequestException _) {
            return false;
        }
    }
}
