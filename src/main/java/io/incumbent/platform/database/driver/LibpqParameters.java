package io.incumbent.platform.database.driver;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import org.postgresql.PGProperty;

/**
 * Translates the parameters of a libpq connection URI to JDBC driver properties. The driver's own names are accepted
 * too.
 *
 * <p>Platforms add parameters for other clients to URIs that users cannot edit, so unknown parameters are ignored. A
 * parameter is rejected if ignoring it could weaken security or select a different server.
 */
final class LibpqParameters {

    private static final Map<String, String> DRIVER_NAMES = Map.of(
            "application_name", "ApplicationName",
            "channel_binding", "channelBinding",
            "gssencmode", "gssEncMode",
            "krbsrvname", "kerberosServerName",
            "require_auth", "requireAuth",
            "sslnegotiation", "sslNegotiation");

    private static final Set<String> UNSUPPORTED =
            Set.of("hostaddr", "passfile", "requirepeer", "requiressl", "service");

    private final Map<String, String> properties = new LinkedHashMap<>();
    private final List<String> ignored = new ArrayList<>();

    /** @throws IllegalArgumentException if a parameter is invalid or not supported */
    LibpqParameters(Map<String, String> parameters) {
        parameters.forEach(this::translate);
        requireHostVerificationForSystemCas();
    }

    /** Returns whether the driver has a property for the parameter, which may have libpq's name or the driver's. */
    static boolean isDriverProperty(String name) {
        return PGProperty.forName(driverName(name)) != null;
    }

    static String driverName(String name) {
        return DRIVER_NAMES.getOrDefault(name, name);
    }

    Map<String, String> driverProperties() {
        return properties;
    }

    /** Returns the names of the parameters that have no effect. */
    List<String> ignored() {
        return ignored;
    }

    private void translate(String name, String value) {
        switch (name) {
            case "sslmode" -> {
                // no-verify is the node-postgres name for require.
                var mode = value.equals("no-verify") ? "require" : value;
                requireOneOf(name, mode, "disable", "allow", "prefer", "require", "verify-ca", "verify-full");
                properties.put(name, mode);
            }
            case "ssl" -> {
                if (isEnabled(name, value)) {
                    properties.putIfAbsent("sslmode", "require");
                }
            }
            case "channel_binding" -> {
                requireOneOf(name, value, "disable", "prefer", "require");
                properties.put(driverName(name), value);
            }
            case "connect_timeout" -> {
                if (!value.matches("\\d{1,6}")) {
                    throw new IllegalArgumentException("connect_timeout must be a whole number of seconds");
                }
                properties.put("connectTimeout", value);
            }
            case "keepalives" -> properties.put("tcpKeepAlive", Boolean.toString(isEnabled(name, value)));
            case "pgbouncer" -> {
                if (isEnabled(name, value)) {
                    properties.putIfAbsent("prepareThreshold", "0");
                }
            }
            case "target_session_attrs" -> {
                if (!Set.of("any", "primary", "read-write").contains(value)) {
                    throw new IllegalArgumentException("Incumbent always connects to the primary. Remove"
                            + " target_session_attrs, or set it to read-write");
                }
            }
            case "sslcompression", "sslsni", "uselibpqcompat" -> ignored.add(name);
            default -> passIfKnown(driverName(name), value);
        }
    }

    private void passIfKnown(String name, String value) {
        boolean isKnown = isDriverProperty(name);
        boolean mayAffectTls = name.toLowerCase(Locale.ROOT).matches(".*(ssl|tls).*");
        if (UNSUPPORTED.contains(name) || (!isKnown && mayAffectTls)) {
            throw new IllegalArgumentException("the parameter " + name
                    + " is not supported. Check its spelling or remove it; see docs/reference/database-urls.md");
        }
        if (isKnown) {
            properties.put(name, value);
        } else {
            ignored.add(name);
        }
    }

    private void requireHostVerificationForSystemCas() {
        if (PostgresSslFactory.SYSTEM_CAS.equals(properties.get("sslrootcert"))) {
            properties.putIfAbsent("sslmode", "verify-full");
            if (!"verify-full".equals(properties.get("sslmode"))) {
                throw new IllegalArgumentException("sslrootcert=system requires sslmode=verify-full");
            }
        }
    }

    private static boolean isEnabled(String name, String value) {
        requireOneOf(name, value, "true", "false", "1", "0");
        return value.equals("true") || value.equals("1");
    }

    private static void requireOneOf(String name, String value, String... allowed) {
        if (!List.of(allowed).contains(value)) {
            throw new IllegalArgumentException(name + " must be one of " + String.join(", ", allowed));
        }
    }
}
