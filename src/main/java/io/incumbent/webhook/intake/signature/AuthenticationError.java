package io.incumbent.webhook.intake.signature;

/** @param detail the explanation for the sender, which can quote the request */
public record AuthenticationError(AuthenticationFailure cause, String detail) {}
