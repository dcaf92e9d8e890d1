package io.incumbent.platform.config;

import java.util.HexFormat;
import java.util.random.RandomGenerator;

/**
 * Identifies this process. The instance ID has the form {@code <name>-<8 random hex digits>} and is generated at every
 * startup.
 *
 * <p>Another process may have generated the same ID, so the ID can change until it is
 * {@linkplain #isRegistered registered}. Code that stores the ID or acts under it must wait for the registration and
 * read the ID afterward.
 *
 * @param group the name of the election group, or {@link #NO_GROUP}
 * @param name the prefix of the instance ID, which need not be unique
 * @param hostname the host or pod that this process runs on
 * @param nonce distinguishes this process from another one that generated the same ID
 */
public record InstanceIdentity(String group, String name, String hostname, String version, String nonce, Id id) {

    /**
     * The group of a process that names none, which is allowed only if it does not join the election. It is not a valid
     * name, so it matches no real group's rows, locks or keys.
     */
    public static final String NO_GROUP = "(none)";

    /** Holds the instance ID and its registration flag, which are the only mutable parts of the identity. */
    public static final class Id {
        private final RandomGenerator random;
        volatile String instance = "";
        private volatile boolean registered;

        private Id(RandomGenerator random) {
            this.random = random;
        }
    }

    /** Creates an identity with a random ID that is not registered yet. */
    public InstanceIdentity(
            String group, String name, String hostname, String version, String nonce, RandomGenerator random) {
        this(group, name, hostname, version, nonce, new Id(random));
        regenerateId();
    }

    public boolean hasGroup() {
        return !group.equals(NO_GROUP);
    }

    /** Generates a new random ID, for example because another process has registered the current one. */
    public void regenerateId() {
        if (id.registered) {
            throw new IllegalStateException("instance ID " + id.instance + " is already registered and cannot change");
        }
        id.instance = name + "-" + HexFormat.of().toHexDigits(id.random.nextInt());
    }

    /** Marks the ID as registered, after which it can no longer change. */
    public void markRegistered() {
        id.registered = true;
    }

    public boolean isRegistered() {
        return id.registered;
    }

    /** Returns the instance ID, which can still change until it is {@linkplain #isRegistered registered}. */
    public String instance() {
        return id.instance;
    }
}
