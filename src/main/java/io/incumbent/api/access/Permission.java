package io.incumbent.api.access;

/** The permission that an endpoint requires. {@link AccessRules} maps each permission to a role. */
public enum Permission {
    PUBLIC,

    /** Send webhooks. The intake route enforces this according to {@code incumbent.signals.authentication}. */
    SEND_SIGNALS,

    /**
     * List all instances. This is public unless bearer authentication is enabled, because the leadership history also
     * shows instance names and hosts.
     */
    VIEW_INSTANCES,

    /** Read signals, including their keys and bodies. */
    READ_SIGNALS,

    /** Claim signals, report their results, and retry them. */
    PROCESS_SIGNALS,

    /** Run operator commands, such as step-down and cordon. */
    OPERATE
}
