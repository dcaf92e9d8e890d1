package io.incumbent.webhook.intake.source;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.incumbent.platform.auth.Hmac;
import io.incumbent.webhook.intake.request.Location;
import io.incumbent.webhook.intake.signature.SignedContent;
import io.incumbent.webhook.intake.source.Handshake.Condition;
import io.incumbent.webhook.intake.source.Handshake.Method;
import io.incumbent.webhook.intake.source.ReplyTemplate.Part;
import java.util.List;
import java.util.Optional;

/**
 * Parses the settings of a handshake.
 *
 * @param prefix the common prefix of the settings, such as {@code handshake-}
 * @param authentication the source's own authentication, or empty if it has no scheme
 */
record HandshakeParser(SourceSettings settings, String prefix, Optional<AuthMethod> authentication) {

    private static final String VERIFY_TOKEN = "{verify-token}";
    private static final String HMAC_PREFIX = "hmac ";

    /** Returns the handshake, or empty if the source has none. */
    Optional<Handshake> parse() {
        var method = settings.constant(prefix + "method", Method::valueOf);
        if (method.isEmpty()) {
            var reason = settings.key(prefix + "method") + " is not set. Set it to the HTTP method of the handshake.";
            for (var name : List.of("conditions", "authenticated", "status", "headers", "body")) {
                settings.rejectIfConfigured(prefix + name, reason);
            }
        }
        return method.map(this::parse);
    }

    private Handshake parse(Method method) {
        var conditions = settings.list(prefix + "conditions").stream()
                .map(text -> parseCondition(method, text.strip()))
                .toList();
        if (method == Method.POST && conditions.isEmpty()) {
            throw settings.invalid(
                    prefix + "conditions",
                    "is not set, so every webhook would be treated as a handshake and discarded. Set it to a value"
                            + " that only the handshake contains, such as /type=url_verification.");
        }
        boolean authenticated = settings.flag(prefix + "authenticated").orElse(method == Method.POST);
        if (authenticated && method != Method.POST) {
            throw settings.invalid(
                    prefix + "authenticated",
                    "has no effect, because only POST handshakes can be authenticated. To require a token, add a"
                            + " condition such as ?token={verify-token}.");
        }
        var reply = new ReplyParser(
                settings, prefix, (name, placeholder) -> parsePlaceholder(name, placeholder, method, authenticated));
        return new Handshake(method, conditions, authenticated, reply.parse());
    }

    /** Parses a condition of the form {@code location} or {@code location=value}. */
    private Condition parseCondition(Method method, String text) {
        int equalsSign = text.indexOf('=');
        if (equalsSign < 0) {
            return new Condition(parseLocation(prefix + "conditions", text, method), Optional.empty());
        }
        var location = parseLocation(prefix + "conditions", text.substring(0, equalsSign), method);
        var value = text.substring(equalsSign + 1);
        boolean isVerifyToken = value.equals(VERIFY_TOKEN);
        var expected = (isVerifyToken ? verifyToken() : value).strip();
        if (expected.isEmpty() || (!isVerifyToken && value.contains(VERIFY_TOKEN))) {
            throw settings.invalid(
                    prefix + "conditions",
                    "contains '" + text + "', but the equals sign must be followed by either a value or " + VERIFY_TOKEN
                            + ".");
        }
        return new Condition(location, Optional.of(expected));
    }

    private String verifyToken() {
        return settings.required("verify-token", "the value that you configured at the webhook provider");
    }

    private Location parseLocation(String name, String text, Method method) {
        var location = Location.parse(settings.key(name), text);
        if (location instanceof Location.BodyField && method != Method.POST) {
            throw settings.invalid(
                    name, "refers to " + location.describe() + ", but a " + method + " request has no body.");
        }
        return location;
    }

    private Part parsePlaceholder(String name, String placeholder, Method method, boolean authenticated) {
        if (!placeholder.startsWith(HMAC_PREFIX)) {
            return new Part.Value(parseLocation(name, placeholder, method));
        }
        // The reply is a valid signature of the value. If a client could choose the value, it could sign forged events.
        var location = parseLocation(name, placeholder.substring(HMAC_PREFIX.length()), method);
        if (!authenticated || !(location instanceof Location.BodyField) || !isBodySignedWithSharedSecret()) {
            throw settings.invalid(
                    name,
                    "contains {" + placeholder + "}, which would let anyone obtain a signature made with the secret."
                            + " Only a body field can be signed, and only if the handshake is authenticated by an HMAC"
                            + " of its body.");
        }
        var secret = AuthMethodParser.secrets(settings).getFirst();
        return new Part.SignedValue(location, Hmac.of("SHA256", secret.getBytes(UTF_8)));
    }

    private boolean isBodySignedWithSharedSecret() {
        return authentication.orElse(null) instanceof AuthMethod.Signature(var verifier, var _)
                && !verifier.usesPublicKey()
                && verifier.format().content().contains(new SignedContent.Part.Body());
    }
}
