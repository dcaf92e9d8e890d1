package io.incumbent.api.access;

import io.incumbent.platform.logging.Coded;
import io.quarkus.security.identity.SecurityIdentity;
import java.util.Arrays;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** The roles that a token can have, from lowest to highest. Each role includes the ones before it. */
enum Role implements Coded {
    VIEWER,
    WORKER,
    OPERATOR;

    /** Returns the IDs of this role and of all lower roles. */
    Set<String> includedIds() {
        return EnumSet.range(VIEWER, this).stream().map(Role::code).collect(Collectors.toSet());
    }

    /** Returns the highest role of an identity, or empty if it has none. */
    static Optional<Role> highestOf(SecurityIdentity identity) {
        return Arrays.stream(values())
                .filter(role -> identity.hasRole(role.code()))
                .max(Comparator.naturalOrder());
    }
}
