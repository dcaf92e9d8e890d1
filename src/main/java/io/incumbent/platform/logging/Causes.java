package io.incumbent.platform.logging;

import java.net.ConnectException;
import java.net.NoRouteToHostException;
import java.net.SocketException;
import java.net.UnknownHostException;
import java.nio.channels.ClosedChannelException;
import java.security.GeneralSecurityException;
import java.util.Locale;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.stream.Stream;
import javax.net.ssl.SSLException;
import org.apache.commons.lang3.exception.ExceptionUtils;

/** Inspects the cause chain of an error, and classifies the network errors that all services have in common. */
public final class Causes {

    private Causes() {}

    /** Returns the error and its causes, outermost first. A circular chain is listed once. */
    public static Stream<Throwable> of(Throwable error) {
        return ExceptionUtils.stream(error);
    }

    public static boolean anyMatch(Throwable error, Predicate<Throwable> predicate) {
        return of(error).anyMatch(predicate);
    }

    public static String message(Throwable error) {
        return Objects.requireNonNullElse(error.getMessage(), "");
    }

    /** Returns whether the chain contains a {@code TimeoutException} from any package. Socket timeouts do not count. */
    public static boolean isTimeout(Throwable error) {
        return anyMatch(error, cause -> cause.getClass().getSimpleName().equals("TimeoutException"));
    }

    public static boolean isTlsFailure(Throwable error) {
        return anyMatch(error, SSLException.class::isInstance);
    }

    /**
     * Classifies why a request received no response. Each service has its own {@link FailureKind} enum with these
     * constants, so the result is a name to pass to that enum's {@code valueOf}.
     */
    public static String classifyNetworkError(Throwable error) {
        if (isTlsFailure(error)) {
            // An untrusted certificate or a hostname mismatch adds a security exception as the cause.
            return anyMatch(error, GeneralSecurityException.class::isInstance) ? "CERTIFICATE_UNTRUSTED" : "TLS_FAILED";
        }
        if (anyMatch(error, UnknownHostException.class::isInstance)) {
            return "HOST_UNKNOWN";
        }
        if (isTimeout(error)) {
            return "TIMEOUT";
        }
        if (anyMatch(error, cause -> cause instanceof ConnectException || cause instanceof NoRouteToHostException)) {
            return "UNREACHABLE";
        }
        boolean closed = anyMatch(
                error,
                cause -> cause instanceof SocketException
                        || cause instanceof ClosedChannelException
                        || message(cause).toLowerCase(Locale.ROOT).matches(".*(clos|reset|broken pipe).*"));
        return closed ? "CONNECTION_CLOSED" : "OTHER";
    }
}
