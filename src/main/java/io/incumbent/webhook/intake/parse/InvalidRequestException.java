package io.incumbent.webhook.intake.parse;

import io.incumbent.webhook.intake.IntakeResult.InvalidRequest;
import io.incumbent.webhook.intake.signature.AuthenticationError;

/**
 * Aborts the parsing of a request at the first error. Any client can trigger this exception, so it skips the expensive
 * stack trace capture.
 */
public final class InvalidRequestException extends RuntimeException {

    private final transient InvalidRequest result;

    InvalidRequestException(InvalidRequest result) {
        super(result.detail(), null, false, false);
        this.result = result;
    }

    static InvalidRequestException malformed(String detail) {
        return new InvalidRequestException(new InvalidRequest.Malformed(detail));
    }

    static InvalidRequestException unauthenticated(AuthenticationError error) {
        return new InvalidRequestException(new InvalidRequest.Unauthenticated(error.cause(), error.detail()));
    }

    public InvalidRequest result() {
        return result;
    }
}
