package io.incumbent.webhook.intake.source;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.incumbent.webhook.intake.request.Location;
import io.incumbent.webhook.intake.request.RequestValues;
import java.security.MessageDigest;
import java.util.List;
import java.util.Optional;

/**
 * A request that is not an event, and the reply that the provider expects. Usually it is a challenge that verifies the
 * endpoint before the first event. The request is not stored and never changes any state.
 */
public final class Handshake {

    public enum Method {
        GET,
        HEAD,
        OPTIONS,
        POST
    }

    /**
     * A condition that distinguishes the handshake from other requests.
     *
     * @param expected the required value, or empty if any value matches
     */
    record Condition(Location location, Optional<String> expected) {

        boolean matches(RequestValues request) {
            var actual = valueAt(location, request);
            return expected.isEmpty()
                    ? actual.isPresent()
                    : MessageDigest.isEqual(
                            actual.orElse("").getBytes(UTF_8), expected.get().getBytes(UTF_8));
        }

        /** Omits the expected value, which can be a secret. */
        @Override
        public String toString() {
            return "Condition[" + location + "]";
        }
    }

    private final Method method;
    private final List<Condition> conditions;
    private final boolean authenticated;
    private final ReplyTemplate reply;

    Handshake(Method method, List<Condition> conditions, boolean authenticated, ReplyTemplate reply) {
        this.method = method;
        this.conditions = conditions;
        this.authenticated = authenticated;
        this.reply = reply;
    }

    /** Returns whether the request must be authenticated like an event before it gets the reply. */
    public boolean isAuthenticated() {
        return authenticated;
    }

    /** Returns whether a request can be this handshake, judging by everything except its body. */
    public boolean matchesHead(String requestMethod, RequestValues head) {
        return method.name().equals(requestMethod)
                && conditions.stream()
                        .allMatch(condition ->
                                condition.location() instanceof Location.BodyField || condition.matches(head));
    }

    public boolean matches(String requestMethod, RequestValues request) {
        return method.name().equals(requestMethod)
                && conditions.stream().allMatch(condition -> condition.matches(request));
    }

    public Reply replyTo(RequestValues request) {
        return reply.render(location -> valueAt(location, request).orElse(""));
    }

    /** In a form, a pointer such as {@code /name} selects the field with that name. */
    private static Optional<String> valueAt(Location location, RequestValues request) {
        if (request.body().isEmpty()
                && location instanceof Location.BodyField(var pointer)
                && pointer.tokens().size() == 1) {
            return request.form()
                    .first(pointer.tokens().getFirst())
                    .filter(value -> value.length > 0 && value.length <= RequestValues.MAX_FIELD_LENGTH)
                    .map(value -> new String(value, UTF_8));
        }
        return request.firstNonBlank(location);
    }
}
