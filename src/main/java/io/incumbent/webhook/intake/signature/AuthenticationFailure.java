package io.incumbent.webhook.intake.signature;

import io.incumbent.platform.logging.Coded;

/** Why a request could not be attributed to a sender. Unlike an error message, it contains no text of the request. */
public enum AuthenticationFailure implements Coded {
    /** The signature, the token or a value that the signature covers is missing or malformed. */
    MISSING_CREDENTIALS,
    WRONG_SECRET,
    STALE_TIMESTAMP,
    /** The operator has not configured how the senders of the source are authenticated. */
    NOT_CONFIGURED,
    UNKNOWN_SOURCE
}
