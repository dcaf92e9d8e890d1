package io.incumbent.election.redis.client;

import io.incumbent.platform.logging.Causes;
import io.incumbent.platform.logging.Diagnosis;
import io.incumbent.platform.logging.FailureKind;
import io.incumbent.platform.logging.FailureMessage;
import io.incumbent.platform.logging.LogText;
import io.incumbent.platform.logging.UrlCredentials;
import io.incumbent.platform.tls.TlsSettingNames;
import jakarta.inject.Singleton;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.stream.Collectors;

/** Formats a Redis error as one line with advice, the configuration key and value, and the error, without passwords. */
@Singleton
public class RedisErrorMessage implements FailureMessage {

    public static final String PERMISSION_ADVICE = "Grant them with `ACL SETUSER <user> ~incumbent:* &incumbent:* +eval"
            + " +get +set +type +pttl +del +hget +hset +hmget +publish +subscribe"
            + " +hello +info +select +asking +wait`";

    static final String PASSWORD_FILE = "incumbent.redis.password-file";

    private static final String ANNOUNCED_ADDRESS_ADVICE = "If Sentinel or Redis Cluster announces IP addresses, make"
            + " it announce host names (Sentinel: resolve-hostnames, announce-hostnames, and a name in monitor;"
            + " cluster: cluster-announce-hostname and cluster-preferred-endpoint-type), or set"
            + " incumbent.redis.verify-hostname=false.";

    /** The value of {@code incumbent.redis.hosts} if it is not set. */
    private static final String DEFAULT_HOSTS = "redis://127.0.0.1:6379";

    private final String hosts;

    /** Whether TLS is configured. A plaintext port ignores the handshake, so the only symptom is a timeout. */
    private final boolean tls;

    /** Whether a URL contains a password, which takes precedence over the configured one. */
    private final boolean passwordInAddress;

    private final String passwordKey;

    public RedisErrorMessage(RedisConfig config) {
        this.hosts = config.hosts().stream().map(UrlCredentials::redact).collect(Collectors.joining(","));
        this.tls = config.hosts().stream().anyMatch(host -> host.startsWith("rediss:"));
        this.passwordInAddress = config.hosts().stream().anyMatch(LogText::hasCredentials);
        this.passwordKey = config.passwordFile().isPresent() ? PASSWORD_FILE : "quarkus.redis.password";
    }

    @Override
    public FailureKind kind(Throwable error) {
        return RedisFailure.of(error);
    }

    @Override
    public Diagnosis explain(Throwable cause) {
        var errors = Causes.of(cause).filter(candidate -> !isWrapper(candidate)).toList();
        var message = errors.stream()
                .flatMap(candidate -> Optional.ofNullable(candidate.getMessage()).stream())
                .findFirst()
                .orElseGet(() -> errors.getFirst().getClass().getSimpleName());
        // Redis repeats the first 128 bytes of an unknown command, which can be a part of a password.
        var withoutArguments = message.replaceFirst("(?s), with args beginning with:.*", "");
        var text = LogText.detail(LogText.withoutCredentials(withoutArguments));
        return diagnose(cause)
                .with("key", "incumbent.redis.hosts")
                .with("value", hosts)
                .withQuoted("error", text);
    }

    /** Returns whether the exception only wraps its cause, in which case its message adds nothing but a class name. */
    private static boolean isWrapper(Throwable error) {
        return (error instanceof CompletionException || error instanceof ExecutionException)
                && error.getCause() != null;
    }

    private Diagnosis diagnose(Throwable cause) {
        if (Causes.anyMatch(cause, RedisErrorMessage::isSentinelLoginFailure)) {
            return Diagnosis.of(
                    "Sentinel authentication failed.",
                    "If the Sentinels do not use the same username and password as Redis, set"
                            + " incumbent.redis.sentinel-password and, for an ACL user,"
                            + " incumbent.redis.sentinel-username.");
        }
        var kind = RedisFailure.of(cause);
        if (kind == RedisFailure.PASSWORD_REFUSED && passwordInAddress) {
            return Diagnosis.of(
                    "Redis rejected the username or password in the URL.",
                    "A password in the URL takes precedence over " + passwordKey
                            + ". Remove the password from the URL and use that setting instead. If the password in"
                            + " the URL belongs to a Sentinel, move it to incumbent.redis.sentinel-password.");
        }
        // RedisFailure uses a placeholder for the password setting, because its name depends on the configuration.
        var general = kind.diagnosis.withFix(kind.diagnosis.fix().replace("PASSWORD_KEY", passwordKey));
        return furtherAdvice(kind, cause).map(general::withAdvice).orElse(general);
    }

    private Optional<String> furtherAdvice(RedisFailure kind, Throwable cause) {
        if (kind == RedisFailure.TLS_FAILED || kind == RedisFailure.CERTIFICATE_UNTRUSTED) {
            var alternative = TlsSettingNames.isWrongHost(cause) ? " " + ANNOUNCED_ADDRESS_ADVICE : "";
            return RedisTls.SETTINGS.advice(cause).map(advice -> advice + alternative);
        }
        if (kind == RedisFailure.UNREACHABLE && hosts.equals(DEFAULT_HOSTS)) {
            return Optional.of("To run without Redis, set incumbent.election.lease-store=postgresql.");
        }
        if (kind == RedisFailure.TIMEOUT && tls) {
            return Optional.of("Also check that this port supports TLS, because the URL uses rediss://.");
        }
        return Optional.empty();
    }

    private static boolean isSentinelLoginFailure(Throwable error) {
        var message = Causes.message(error);
        return message.contains(PrimaryLookup.FAILED) && (message.contains("WRONGPASS") || message.contains("NOAUTH"));
    }
}
