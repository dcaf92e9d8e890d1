package io.incumbent.webhook.intake.source;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.incumbent.webhook.intake.request.FormData;
import io.incumbent.webhook.intake.request.Location;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Keeps secrets out of the headers and the query string that are stored with a signal. This is not a record, so that
 * its string form reveals nothing.
 */
public final class Credentials {

    /** The headers in which providers send credentials, and which the wildcards of their schemes could match. */
    private static final Set<String> PROVIDER_HEADERS = Set.of(
            "aeg-sas-key",
            "aeg-sas-token",
            "x-github-token",
            "x-gitlab-token",
            "x-hook-secret",
            "x-shopify-access-token",
            "x-telegram-bot-api-secret-token",
            "x-vercel-oidc-token",
            "x-vercel-protection-bypass",
            "x-webhook-secret",
            "x-webhook-token");

    /** A sender can have these in its URL although Incumbent does not check them. */
    private static final Set<String> PROVIDER_PARAMETERS = Set.of("access_token", "aeg-sas-key");

    /** Splits a query string before each separator. The HTTP server accepts both. */
    private static final Pattern PARAMETER_START = Pattern.compile("(?=[&;])");

    private final List<String> secrets;
    private final List<Location> locations;

    /** @param locations where requests have their token or signature */
    public Credentials(List<String> secrets, List<Location> locations) {
        this.secrets = secrets;
        this.locations = locations;
    }

    public Credentials plus(Credentials other) {
        return new Credentials(
                Stream.concat(secrets.stream(), other.secrets.stream()).toList(),
                Stream.concat(locations.stream(), other.locations.stream()).toList());
    }

    /** @param name in lowercase */
    static boolean isProviderHeader(String name) {
        return PROVIDER_HEADERS.contains(name);
    }

    /** Also finds a secret that is percent-encoded, as in a header in which a proxy repeats the URL. */
    public boolean appearInHeader(String value) {
        return appearIn(value) || (value.contains("%") && hasField(value, (_, field) -> appearInDecoded(field)));
    }

    private boolean appearIn(String text) {
        return secrets.stream().anyMatch(text::contains);
    }

    /** Decoding has turned each plus sign into a space, unless the sender had encoded it. */
    private boolean appearInDecoded(String text) {
        var normalized = text.replace('+', ' ');
        return secrets.stream().anyMatch(secret -> normalized.contains(secret.replace('+', ' ')));
    }

    /**
     * Returns a query string without the parameters that contain credentials. The others are kept as they were sent,
     * except that a byte outside printable ASCII is percent-encoded.
     *
     * @param query the raw query string without the question mark, with each byte as one character
     * @param alsoRemoved the lowercase names of other parameters to remove
     */
    public String removeFrom(String query, Set<String> alsoRemoved) {
        var kept = new StringBuilder();
        for (var parameter : PARAMETER_START.split("&" + query, -1)) {
            if (!appearIn(parameter) && !isRemoved(parameter.substring(1), alsoRemoved)) {
                parameter
                        .chars()
                        .forEach(c -> kept.append(c > ' ' && c <= '~' ? Character.toString(c) : "%%%02X".formatted(c)));
            }
        }
        return kept.isEmpty() ? "" : kept.substring(1);
    }

    private boolean isRemoved(String parameter, Set<String> alsoRemoved) {
        return hasField(parameter, (name, field) -> {
            var lowercaseName = name.toLowerCase(Locale.ROOT);
            return alsoRemoved.contains(lowercaseName)
                    || PROVIDER_PARAMETERS.contains(lowercaseName)
                    || locations.stream().anyMatch(location -> location.isQueryParameter(name))
                    || appearInDecoded(field);
        });
    }

    /** @param condition receives the decoded name of each field, and the whole field as {@code name=value} */
    private static boolean hasField(String encoded, BiPredicate<String, String> condition) {
        return FormData.parse(encoded.getBytes(ISO_8859_1)).fields().entrySet().stream()
                .anyMatch(field -> {
                    var name = decode(field.getKey());
                    return field.getValue().stream()
                            .anyMatch(value -> condition.test(name, name + "=" + decode(value)));
                });
    }

    private static String decode(String bytes) {
        return new String(bytes.getBytes(ISO_8859_1), UTF_8);
    }
}
