package io.incumbent.platform.database.driver;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.incumbent.platform.logging.UrlCredentials;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.postgresql.PGProperty;

/**
 * A libpq connection URI, such as {@code postgresql://user:password@host/database?sslmode=require}, translated for the
 * JDBC driver. {@link java.net.URI} cannot parse these URIs, because they may list several hosts.
 *
 * <p>Error messages never quote the URI, because any part of a malformed one may belong to the password.
 */
public final class PostgresUri {

    private static final Pattern SCHEME = Pattern.compile("(?i)postgres(?:ql)?://");

    /** Matches what follows the credentials. An {@code @} before the query fails, because it may end a password. */
    private static final Pattern LOCATION =
            Pattern.compile("(?<hosts>[^/?@]*)(?:/(?<database>[^?@]*))?(?:\\?(?<query>.*))?");

    private static final Pattern ADDRESS =
            Pattern.compile("(?<host>[\\w.-]*|\\[[0-9A-Fa-f:.]+(?:%[\\w.-]+)?])(?::(?<port>\\d{0,5}))?");
    private static final Pattern BARE_IPV6_ADDRESS = Pattern.compile("[0-9A-Fa-f]*:[0-9A-Fa-f]*:[0-9A-Fa-f:.]*(%.+)?");
    private static final Pattern INVALID_ESCAPE = Pattern.compile("%(?!\\p{XDigit}{2})|%00");

    /** Matches text that ends in a parameter whose value often has an {@code @}, as in {@code host?user=me}. */
    private static final Pattern QUERY_BEFORE_AT_SIGN =
            Pattern.compile("[^?]*\\?(.*&)?(user|(ssl)?password|application_name|options)=[^&]*");

    /** Matches the security parameters of other clients, and misspellings of the driver's. */
    private static final Pattern SECURITY_PARAMETER =
            Pattern.compile("(?i)(ssl|tls)\\w*|channel_?binding|require_?(auth|ssl)|gssencmode");

    private static final Pattern LIBPQ_SECURITY_PARAMETER =
            Pattern.compile("(?<=[?&])(channel_binding|require_auth|gssencmode)(?==)");

    private static final String ENCODING_ADVICE =
            "Percent-encode special characters in the password and other values, such as / (%2F), ? (%3F)"
                    + " and @ (%40)";
    private static final int MAX_PORT = 65535;

    /** A host and a port, either of which can be empty. */
    private record Address(String host, String port) {}

    private final String addresses;
    private final String database;
    private final LibpqParameters parameters;

    private PostgresUri(String addresses, String database, LibpqParameters parameters) {
        this.addresses = addresses;
        this.database = database;
        this.parameters = parameters;
    }

    static boolean isUri(String url) {
        return SCHEME.matcher(url.strip()).lookingAt();
    }

    /** Translates a URI to a JDBC URL. In any other URL, only libpq's security parameters are translated. */
    public static String toJdbcUrl(String url) {
        return isUri(url) ? parse(url).jdbcUrl() : withDriverNames(url.strip());
    }

    /** The driver ignores libpq's security parameters, so each gets the driver's name unless the URL has both. */
    private static String withDriverNames(String jdbcUrl) {
        return LIBPQ_SECURITY_PARAMETER.matcher(jdbcUrl).replaceAll(match -> {
            var name = LibpqParameters.driverName(match.group());
            return jdbcUrl.matches(".*[?&]" + name + "=.*") ? match.group() : name;
        });
    }

    /**
     * Parses text for which {@link #isUri} is true.
     *
     * @throws IllegalArgumentException if the URI is malformed or requests something that is not supported
     */
    static PostgresUri parse(String text) {
        var rest = SCHEME.matcher(text.strip()).replaceFirst("");
        int at = endOfCredentials(rest);
        var uri = LOCATION.matcher(rest.substring(at + 1));
        if (!uri.matches()) {
            throw new IllegalArgumentException("the URL is malformed. " + ENCODING_ADVICE);
        }
        var values = new LinkedHashMap<String, String>();
        var credentials = (at < 0 ? "" : rest.substring(0, at)).split(":", 2);
        putDecoded(values, "user", credentials[0]);
        putDecoded(values, "password", credentials.length > 1 ? credentials[1] : null);
        putDecoded(values, "dbname", uri.group("database"));
        // As in libpq, a parameter takes precedence over the corresponding part of the URI.
        for (var parameter : Objects.requireNonNullElse(uri.group("query"), "").split("&", -1)) {
            if (!parameter.isEmpty()) {
                putParameter(values, parameter);
            }
        }
        var addresses = addresses(decode(uri.group("hosts")), take(values, "host"), take(values, "port"));
        var database = take(values, "dbname");
        return new PostgresUri(addresses, database, new LibpqParameters(values));
    }

    /**
     * Returns the position of the {@code @} that ends the credentials, or -1. As in libpq, they can contain a question
     * mark but no slash. Unlike in libpq, they can also contain an {@code @}, so the last one before the query counts.
     */
    private static int endOfCredentials(String text) {
        var beforePath = text.split("/", 2)[0];
        int first = beforePath.indexOf('@');
        if (first < 0
                || QUERY_BEFORE_AT_SIGN.matcher(beforePath.substring(0, first)).matches()) {
            return -1; // There is no @, or the first one is in the value of a parameter.
        }
        int query = beforePath.indexOf('?', first);
        return beforePath.lastIndexOf('@', query < 0 ? beforePath.length() : query);
    }

    private static void putParameter(Map<String, String> values, String parameter) {
        var nameAndValue = parameter.split("=", 2);
        var name = decode(nameAndValue[0]);
        // An unknown parameter with an @ is probably the end of a password, so its name must not reach a message.
        boolean mayEndPassword =
                parameter.contains("@") && !name.equals("dbname") && !LibpqParameters.isDriverProperty(name);
        if (nameAndValue.length < 2 || !name.matches("[\\w.-]+") || mayEndPassword) {
            throw new IllegalArgumentException("each parameter must have the form name=value. " + ENCODING_ADVICE);
        }
        putDecoded(values, name, nameAndValue[1]);
    }

    /** Returns the equivalent JDBC URL, which includes the user and the password. */
    private String jdbcUrl() {
        var query = parameters.driverProperties().entrySet().stream()
                .map(entry -> entry.getKey() + "=" + URLEncoder.encode(entry.getValue(), UTF_8))
                .collect(Collectors.joining("&"));
        return "jdbc:postgresql://" + addresses + "/" + URLEncoder.encode(database, UTF_8)
                + (query.isEmpty() ? "" : "?" + query);
    }

    /**
     * Returns the names of the parameters that have no effect. A name may be part of a password that contains an
     * ampersand, so it is redacted if it follows the password. For a JDBC URL, only security parameters are returned.
     */
    static List<String> ignoredParameters(String url) {
        if (isUri(url)) {
            var redacted = UrlCredentials.redact(url);
            return parse(url).parameters.ignored().stream()
                    .map(name -> redacted.contains(name + "=") ? name : "***")
                    .toList();
        }
        return Stream.of(toJdbcUrl(url).split("[?&]"))
                .skip(1)
                .map(parameter -> parameter.split("=", 2)[0])
                .filter(name -> SECURITY_PARAMETER.matcher(name).matches() && PGProperty.forName(name) == null)
                .toList();
    }

    /** Returns whether a URI or a JDBC URL sets a driver property, such as {@code user}. */
    static boolean hasParameter(String url, String name) {
        return toJdbcUrl(url).matches(".*[?&]" + name + "=.*");
    }

    static void requireValidEscapes(String text) {
        if (INVALID_ESCAPE.matcher(text).find()) {
            throw new IllegalArgumentException(
                    "the URL contains an invalid percent-encoded character. Write a literal % as %25");
        }
    }

    private static void putDecoded(Map<String, String> values, String name, @Nullable String encoded) {
        if (encoded != null && !encoded.isEmpty()) {
            // Many URL builders encode the spaces in options as plus signs.
            values.put(name, decode(name.equals("options") ? encoded.replace('+', ' ') : encoded));
        }
    }

    /** Decodes percent-encoding. Unlike in a form, a plus sign does not stand for a space. */
    private static String decode(String encoded) {
        requireValidEscapes(encoded);
        return URLDecoder.decode(encoded.replace("+", "%2B"), UTF_8);
    }

    private static String take(Map<String, String> values, String name) {
        return Objects.requireNonNullElse(values.remove(name), "");
    }

    /** Lists the servers. A {@code host} or {@code port} parameter replaces only its part of the authority. */
    private static String addresses(String authority, String hostParameter, String portParameter) {
        var inAuthority = parseAddresses(authority, /* allowBareIpv6= */ false);
        var hosts = hostParameter.isEmpty() ? inAuthority : parseAddresses(hostParameter, /* allowBareIpv6= */ true);
        var inPortParameter = List.of(portParameter.split(",", -1)); // Without the parameter, this is one empty port.
        if (!fits(inPortParameter, hosts.size())) {
            throw new IllegalArgumentException("the port parameter must have one port, or one port for each host");
        }
        boolean authorityPortsApply = portParameter.isEmpty() && fits(inAuthority, hosts.size());
        var addresses = new ArrayList<String>();
        for (int i = 0; i < hosts.size(); i++) {
            var address = hosts.get(i);
            if (address.host().isEmpty()) {
                throw socketsNotSupported();
            }
            var port = entryForHost(inPortParameter, i);
            if (port.isEmpty()) {
                port = address.port();
            }
            if (port.isEmpty() && authorityPortsApply) {
                port = entryForHost(inAuthority, i).port();
            }
            addresses.add(address.host() + portSuffix(port));
        }
        return String.join(",", addresses);
    }

    /** Returns whether the list has one entry for all hosts, or one for each host. */
    private static boolean fits(List<?> entries, int hostCount) {
        return entries.size() == 1 || entries.size() == hostCount;
    }

    private static <T> T entryForHost(List<T> entries, int index) {
        return entries.size() == 1 ? entries.getFirst() : entries.get(index);
    }

    private static List<Address> parseAddresses(String list, boolean allowBareIpv6) {
        var addresses = new ArrayList<Address>();
        for (var text : list.split(",", -1)) {
            if (text.startsWith("/")) {
                throw socketsNotSupported();
            }
            var address = ADDRESS.matcher(
                    allowBareIpv6 && BARE_IPV6_ADDRESS.matcher(text).matches() ? "[" + text + "]" : text);
            if (!address.matches()) {
                throw new IllegalArgumentException(
                        "expected host, host:port or [IPv6 address]:port. " + ENCODING_ADVICE);
            }
            addresses.add(new Address(address.group("host"), Objects.requireNonNullElse(address.group("port"), "")));
        }
        return addresses;
    }

    private static IllegalArgumentException socketsNotSupported() {
        return new IllegalArgumentException(
                "Unix-domain sockets are not supported. Specify a host, as in postgresql://localhost/incumbent");
    }

    private static String portSuffix(String port) {
        if (port.isEmpty()) {
            return "";
        }
        if (!port.matches("[1-9]\\d{0,4}") || Integer.parseInt(port) > MAX_PORT) {
            throw new IllegalArgumentException("the port must be between 1 and " + MAX_PORT);
        }
        return ":" + port;
    }
}
