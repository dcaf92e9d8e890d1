package io.incumbent.platform.kubernetes;

import io.incumbent.platform.logging.FailureKind;

/** The reasons that a Kubernetes API request or a routing update can fail. */
public enum KubernetesFailure implements FailureKind {
    TIMEOUT,
    /** The connection was closed before the complete response arrived. */
    CONNECTION_CLOSED,
    UNREACHABLE,
    HOST_UNKNOWN,
    CERTIFICATE_UNTRUSTED,
    TLS_FAILED,
    /** The service account files cannot be read. */
    CREDENTIALS_UNREADABLE,
    TOKEN_REFUSED,
    RIGHTS_MISSING,
    /** A required object does not exist. */
    OBJECT_MISSING,
    /** Another client changed the object after it was read. */
    CONFLICT,
    OVERLOADED,
    SERVER_ERROR,
    /** The object has a higher or invalid term, and PostgreSQL did not confirm this instance's term. */
    TERM_UNCONFIRMED,
    /** Any other error response. */
    REFUSED,
    /** Any other failure without a response. */
    OTHER;

    public static KubernetesFailure ofStatus(int status) {
        return switch (status) {
            case 401 -> TOKEN_REFUSED;
            case 403 -> RIGHTS_MISSING;
            case 404 -> OBJECT_MISSING;
            case 409 -> CONFLICT;
            case 429 -> OVERLOADED;
            default -> status >= 500 ? SERVER_ERROR : REFUSED;
        };
    }
}
