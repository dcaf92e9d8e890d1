package io.incumbent.webhook.intake.source;

import io.incumbent.webhook.intake.signature.SignatureFormat.Algorithm;
import io.incumbent.webhook.intake.signature.SignatureFormat.Encoding;
import io.incumbent.webhook.signal.Expire;
import io.smallrye.config.ConfigMapping;
import io.smallrye.config.WithParentName;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalInt;
import java.util.Set;
import java.util.stream.Collectors;

/** Settings for named webhook sources. */
@ConfigMapping(prefix = "incumbent.sources")
public interface SourcesConfig {

    /** Returns the sources by name. */
    @WithParentName
    Map<String, Entry> all();

    /** The settings of one source. A setting that is omitted falls back to the global one. */
    interface Entry {

        /**
         * How webhooks from this source are authenticated. Specify a webhook provider, such as {@code github} or
         * {@code stripe}, or a generic scheme, such as {@code hmac}.
         */
        Optional<String> scheme();

        /**
         * The secret that authenticates requests from this source. Enter it exactly as the provider displays it. It
         * needs at least 8 characters.
         */
        Optional<String> secret();

        /** A comma-separated list of secrets, any of which is accepted, such as {@code old,new} during a rotation. */
        Optional<List<String>> secrets();

        /**
         * Whether the sender is known to retry every webhook that was rejected. If not, standbys store its webhooks,
         * and the outage buffer applies. If the scheme does not say, it is {@code false}.
         */
        Optional<Boolean> retries();

        /**
         * Whether a webhook with a known event ID is a duplicate even if its body differs. Enable this only if the
         * provider guarantees unique IDs. The scheme's value does not apply to an ID that you configure.
         */
        Optional<Boolean> retriesMayDiffer();

        /** Like {@code incumbent.signals.body-window}, for the webhooks from this source that have no event ID. */
        Optional<Duration> bodyWindow();

        /** The URL of a dedicated delivery target for this source. */
        Optional<URI> url();

        /** The maximum number of concurrent deliveries from this instance to the source's dedicated target. */
        OptionalInt maxInFlight();

        /** The maximum number of requests per second from this instance to the source's dedicated target. */
        OptionalDouble rate();

        /**
         * How long Incumbent waits for the delivery target to respond to a signal from this source. If unset, the
         * timeout is {@code incumbent.delivery.timeout} for webhooks and one day for signals that a schedule creates.
         */
        Optional<Duration> timeout();

        /**
         * A JSON Pointer to the ordering key in this source's webhooks. It overrides
         * {@code incumbent.signals.ordering-pointer}.
         */
        Optional<String> orderingPointer();

        /** The maximum delay before the first retry. It overrides {@code incumbent.delivery.initial-backoff}. */
        Optional<Duration> initialBackoff();

        /** The maximum delay between two delivery attempts. It overrides {@code incumbent.delivery.max-backoff}. */
        Optional<Duration> maxBackoff();

        /** The age at which a signal is dead-lettered. It overrides {@code incumbent.delivery.max-age}. */
        Optional<Duration> maxAge();

        /**
         * Which signals the maximum age applies to: {@code failed} or {@code always}. It overrides
         * {@code incumbent.delivery.expire}.
         */
        Optional<Expire> expire();

        /**
         * How often this source's signals probe the delivery target while its circuit breaker is open. It cannot exceed
         * {@code incumbent.delivery.breaker-max-delay}.
         */
        Optional<Duration> breakerMaxDelay();

        /**
         * How long an instance's claim on a signal from this source lasts unless the claim is extended. It overrides
         * {@code incumbent.dispatch.claim-lease}.
         */
        Optional<Duration> claimLease();

        /** The value of the {@code Authorization} header in deliveries to the source's dedicated target. */
        Optional<String> authorization();

        /**
         * The secrets used to sign deliveries to the source's dedicated target. If unset,
         * {@code incumbent.delivery.secrets} applies.
         */
        Optional<List<String>> deliverySecrets();

        /**
         * The header that contains the event ID, or a JSON Pointer to the event ID in the body. For a batch, write an
         * asterisk in place of the array index, so that all events identify the batch.
         */
        Optional<String> id();

        /**
         * The request headers to store with each signal, in addition to the headers that the scheme stores. A trailing
         * asterisk matches a prefix, as in {@code X-Shop-*}.
         */
        Optional<List<String>> headers();

        /**
         * The accepted body format: {@code json}, the default, or {@code any}, which stores every body byte for byte.
         */
        Optional<Body> body();

        /**
         * A JSON Pointer to the secret in the request body, for the {@code token}, {@code tradingview} and
         * {@code graph} schemes. An asterisk in place of an array index requires the secret in every element.
         */
        Optional<String> secretPointer();

        /**
         * The header that contains the signature ({@code hmac} scheme) or the token ({@code token} scheme). To use a
         * query parameter instead, put a question mark before its name, as in {@code ?name}.
         */
        Optional<String> signatureHeader();

        /** The text that precedes the signature in the {@code hmac} scheme, such as {@code sha256=}. */
        Optional<String> signaturePrefix();

        /** The character that separates multiple signatures in the {@code hmac} scheme. If unset, it is a comma. */
        Optional<String> signatureSeparator();

        /**
         * The encoding of the signature in the {@code hmac} scheme: {@code hex} or {@code base64}. If unset,
         * {@code hex} is used.
         */
        Optional<Encoding> signatureEncoding();

        /**
         * The signature algorithm in the {@code hmac} scheme. With a shared secret, use {@code sha256}, {@code sha1},
         * or {@code sha512}. With a public key, use {@code ed25519} or {@code ecdsa}. If unset, {@code sha256} is used.
         */
        Optional<Algorithm> signatureAlgorithm();

        /** The header that contains the signature's timestamp in the {@code hmac} scheme. */
        Optional<String> timestampHeader();

        /** The maximum difference between the signature's timestamp and the server's clock. */
        Optional<Duration> tolerance();

        /**
         * A template for the signed content in the {@code hmac} scheme, such as {@code {timestamp}.{body}}. If unset,
         * the signature covers only the body.
         */
        Optional<String> signed();

        /**
         * Whether {@code signed} may omit the body. Anyone who has seen one such request can reuse its signature for
         * any body, so set this to {@code true} only if the provider does not sign the body.
         */
        Optional<Boolean> allowUnsignedPayload();

        /**
         * The webhook URL that you configured at the provider, without its query string. This key is required for
         * providers that include the URL in the signature.
         */
        Optional<String> publicUrl();

        /** The verification token that you configured at the provider. The provider sends it back in its handshake. */
        Optional<String> verifyToken();

        /**
         * The HTTP method of the request with which the provider verifies your endpoint: {@code GET}, {@code HEAD},
         * {@code OPTIONS}, or {@code POST}.
         */
        Optional<Handshake.Method> handshakeMethod();

        /**
         * The comma-separated conditions that identify the handshake. Each is a header, a query parameter, or a JSON
         * Pointer that must be present, optionally followed by an equals sign and the required value. A {@code POST}
         * handshake needs at least one condition.
         */
        Optional<List<String>> handshakeConditions();

        /** Whether a {@code POST} handshake must be authenticated like a webhook. Defaults to {@code true}. */
        Optional<Boolean> handshakeAuthenticated();

        /** The status code of the response to the handshake. Defaults to 200. */
        Optional<Integer> handshakeStatus();

        /**
         * A template for the body of the response to the handshake. A header, a query parameter, or a JSON Pointer in
         * braces is replaced with its value from the request, as in {@code {?challenge}}.
         */
        Optional<String> handshakeBody();

        /**
         * The comma-separated headers of the response to the handshake, each in the form {@code Name: value}. A value
         * can contain the same placeholders as the body.
         */
        Optional<List<String>> handshakeHeaders();

        /**
         * The status code of the response to a stored or duplicate webhook, from 200 to 299. The default response is
         * 200, with a JSON description of the signal.
         */
        Optional<Integer> responseStatus();

        /** The body of the response to a stored or duplicate webhook. */
        Optional<String> responseBody();

        /**
         * The comma-separated headers of the response to a stored or duplicate webhook, each in the form
         * {@code Name: value}.
         */
        Optional<List<String>> responseHeaders();
    }

    /** Returns the names of the sources that have a dedicated delivery target. */
    default Set<String> namesWithTarget() {
        return all().entrySet().stream()
                .filter(source -> source.getValue().url().isPresent())
                .map(Map.Entry::getKey)
                .collect(Collectors.toUnmodifiableSet());
    }

    enum Body {
        JSON,
        ANY
    }
}
