package io.incumbent.api.access;

import io.quarkus.runtime.configuration.ConfigurationException;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Qualifies the subject and the groups of a JWT with a prefix, so that a user who is named like a group does not get
 * the role of that group.
 */
final class JwtPrincipals {

    private static final String USER_PREFIX = "user:";
    private static final String GROUP_PREFIX = "group:";

    // Kubernetes reserves these names for service accounts and their groups, so they need no prefix.
    private static final String SERVICE_ACCOUNT_PREFIX = "system:serviceaccount:";
    static final String SERVICE_ACCOUNTS_GROUP = "system:serviceaccounts";

    private JwtPrincipals() {}

    static String user(String subject) {
        return USER_PREFIX + subject;
    }

    static String group(String name) {
        return GROUP_PREFIX + name;
    }

    /**
     * Returns the principals that a role's setting lists.
     *
     * @throws ConfigurationException if an entry consists of only a prefix, or could name both a subject and a group
     */
    static Set<String> parse(String key, List<String> entries) {
        var principals = new HashSet<String>();
        for (var entry : entries.stream().map(String::strip).toList()) {
            if (entry.equals(USER_PREFIX) || entry.equals(GROUP_PREFIX)) {
                throw new ConfigurationException(
                        "%s contains '%s' without a name. Write user:<subject> or group:<name>.".formatted(key, entry));
            } else if (entry.startsWith(USER_PREFIX) || entry.startsWith(GROUP_PREFIX)) {
                principals.add(entry);
            } else if (entry.startsWith(SERVICE_ACCOUNT_PREFIX)) {
                principals.add(user(entry));
            } else if (entry.equals(SERVICE_ACCOUNTS_GROUP) || entry.startsWith(SERVICE_ACCOUNTS_GROUP + ":")) {
                principals.add(group(entry));
            } else {
                throw new ConfigurationException(
                        "%1$s contains '%2$s', which could be a user or a group. Write user:%2$s or group:%2$s."
                                .formatted(key, entry));
            }
        }
        return Set.copyOf(principals);
    }
}
