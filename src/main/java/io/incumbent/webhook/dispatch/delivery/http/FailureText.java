package io.incumbent.webhook.dispatch.delivery.http;

import io.incumbent.platform.logging.Causes;
import io.incumbent.platform.logging.LogText;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.proxy.ProxyConnectException;
import io.netty.handler.ssl.NotSslRecordException;
import io.vertx.core.http.HttpClosedException;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.cert.CertPathBuilderException;
import java.util.regex.Pattern;
import javax.net.ssl.SSLException;

/** Describes a connection failure in one line: the root cause and, where it is known, how to fix it. */
final class FailureText {

    private static final Pattern TUNNEL_STATUS = Pattern.compile("status: (\\d{3})");

    private FailureText() {}

    static String of(Throwable failure) {
        var cause = Causes.of(failure).toList().getLast();
        var message = cause.getMessage();
        var reason = message == null || message.isBlank() ? cause.getClass().getSimpleName() : LogText.excerpt(message);
        return switch (cause) {
            case ProxyConnectException _ -> tunnelFailure(String.valueOf(message));
            case NotSslRecordException _ ->
                "TLS: the target does not use TLS on this port. Use http://, or specify the target's HTTPS port.";
            case SSLException _, CertPathBuilderException _ -> "TLS: " + withAdvice(reason, failure);
            case GeneralSecurityException _ ->
                "TLS: " + cause.getClass().getSimpleName() + ": " + withAdvice(reason, failure);
            default -> reason;
        };
    }

    /**
     * Like {@link #of}, but omits the message unless the connection itself has failed. The HTTP parser quotes the
     * response in its errors, and they have no common type.
     */
    static String redacted(Throwable failure) {
        var cause = Causes.of(failure).toList().getLast();
        return switch (cause) {
            case IOException _, GeneralSecurityException _, HttpClosedException _ -> of(failure);
            default -> "invalid HTTP (" + cause.getClass().getSimpleName() + ")";
        };
    }

    private static String withAdvice(String reason, Throwable failure) {
        return TargetClient.TLS_SETTINGS
                .advice(failure)
                .map(advice -> reason + (reason.endsWith(".") ? " " : ". ") + advice)
                .orElse(reason);
    }

    /** Netty reports the proxy's response to CONNECT only in the text of the exception. */
    private static String tunnelFailure(String message) {
        var status = TUNNEL_STATUS.matcher(message);
        return status.find()
                ? proxyRejection(Integer.parseInt(status.group(1)))
                : "the proxy did not open a tunnel (" + LogText.excerpt(message) + ")";
    }

    static String proxyRejection(int status) {
        return "the proxy responded with HTTP " + status + ". "
                + (status == HttpResponseStatus.PROXY_AUTHENTICATION_REQUIRED.code()
                        ? "Check the username and password in the proxy's URL."
                        : "Check that the proxy can reach the target, or add the target's host to NO_PROXY.");
    }
}
