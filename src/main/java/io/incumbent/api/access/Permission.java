package io.incumbent.api.access;

/** The permission that an endpoint requires. {@link AccessRules} maps each permission to a role. */
public enum Permission {
    /**
     * Anyone may call the endpoint. Its response contains only what a load balancer or a leadership check needs, unless
     * {@link Visibility} allows more.
     */
    PUBLIC,

    /** Send webhooks. The intake route enforces this according to {@code incumbent.signals.authentication}. */
    SEND_SIGNALS,

    /** See names, addresses, history, reasons and metrics. Local callers need no token. */
    VIEW_DETAILS,

    /** List all instances. With bearer authentication, even local callers need a token. */
    VIEW_INSTANCES,

    /** Read the output of jobs, which can contain secrets. Every caller needs a token, whatever the configuration. */
    READ_OUTPUT,

    /** Read signals, including their keys and bodies. */
    READ_SIGNALS,

    /** Claim signals, report their results, and retry them. */
    PROCESS_SIGNALS,

    /** Run operator commands, such as step-down and cordon. */
    OPERATE
}
