package io.incumbent.api.access;

import io.incumbent.platform.logging.Log;
import io.incumbent.platform.logging.LogMessage;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Reads the groups of a verified JWT from the claim that {@code incumbent.access.groups-claim} names.
 *
 * <p>Without that setting, only a list in the {@code groups} claim counts. Everything else is opt-in, so that an
 * upgrade never grants a role to a token that did not have it before.
 */
final class GroupsClaim {

    private static final Log LOG = Log.of(GroupsClaim.class);

    private static final String DEFAULT_CLAIM = "groups";

    /** The claim that describes a Kubernetes service account. It lists no groups. */
    private static final String KUBERNETES_CLAIM = "kubernetes.io";

    private final Optional<String> name;

    GroupsClaim(AccessConfig config) {
        this.name = config.groupsClaim();
        if (name.isEmpty()) {
            warnAboutServiceAccountGroups(config);
        }
    }

    List<String> groups(Map<String, Object> claims) {
        return switch (find(claims, name.orElse(DEFAULT_CLAIM))) {
            case List<?> groups -> groups.stream().map(String::valueOf).toList();
            case String group when name.isPresent() -> List.of(group);
            case Map<?, ?> account when name.equals(Optional.of(KUBERNETES_CLAIM)) -> serviceAccountGroups(account);
            case null, default -> List.of();
        };
    }

    /**
     * Finds a claim by a path such as {@code realm_access.roles}. A dot can also be part of a name, as in
     * {@code https://example.com/roles}, so the names in the token determine where the path is split.
     */
    private static @Nullable Object find(Map<?, ?> claims, String path) {
        if (claims.containsKey(path)) {
            return claims.get(path);
        }
        for (int dot = path.lastIndexOf('.'); dot > 0; dot = path.lastIndexOf('.', dot - 1)) {
            if (claims.get(path.substring(0, dot)) instanceof Map<?, ?> nested) {
                return find(nested, path.substring(dot + 1));
            }
        }
        return null;
    }

    /** Derives the groups from the namespace, as the Kubernetes API server does. */
    private static List<String> serviceAccountGroups(Map<?, ?> account) {
        return account.get("namespace") instanceof String namespace
                ? List.of(JwtPrincipals.SERVICE_ACCOUNTS_GROUP, JwtPrincipals.SERVICE_ACCOUNTS_GROUP + ":" + namespace)
                : List.of();
    }

    private static void warnAboutServiceAccountGroups(AccessConfig config) {
        var entries = Stream.of(config.viewers(), config.workers(), config.operators())
                .flatMap(role -> role.orElse(List.of()).stream())
                .filter(entry -> entry.contains(JwtPrincipals.SERVICE_ACCOUNTS_GROUP))
                .toList();
        if (!entries.isEmpty()) {
            LOG.warn(LogMessage.of("service account tokens have no groups claim, so they do not match these entries."
                            + " To grant the role to every service account in these groups, set"
                            + " incumbent.access.groups-claim=" + KUBERNETES_CLAIM)
                    .with("entries", String.join(",", entries)));
        }
    }
}
