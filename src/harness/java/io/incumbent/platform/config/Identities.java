package io.incumbent.platform.config;

import java.util.UUID;
import java.util.random.RandomGenerator;

/** Creates identities for tests that skip the registration. */
public final class Identities {

    private Identities() {}

    /** Returns an identity with a fixed ID that is already marked as registered. */
    public static InstanceIdentity registered(String group, String instance, String hostname, String version) {
        var nonce = UUID.randomUUID().toString();
        var identity = new InstanceIdentity(group, instance, hostname, version, nonce, RandomGenerator.getDefault());
        identity.id().instance = instance;
        identity.markRegistered();
        return identity;
    }
}
