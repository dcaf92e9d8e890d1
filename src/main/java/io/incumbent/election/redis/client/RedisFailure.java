package io.incumbent.election.redis.client;

import io.incumbent.platform.logging.Causes;
import io.incumbent.platform.logging.Diagnosis;
import io.incumbent.platform.logging.FailureKind;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The kinds of Redis failures, each with troubleshooting advice. An error reply is identified by a pattern, and a
 * network error by the constant name that {@link Causes#classifyNetworkError} returns. In the advice,
 * {@link RedisErrorMessage} replaces {@code PASSWORD_KEY} with the name of the setting that is in use.
 */
public enum RedisFailure implements FailureKind {
    TIMEOUT(Diagnosis.ofRetried(
            "Redis is busy or cannot be reached.",
            "Check the host and port, and run `INFO clients` to check that maxclients has not been reached.")),
    /** The server closed the connection. A TLS port also does this when it receives plaintext. */
    CONNECTION_CLOSED(Diagnosis.ofRetried(
            "The server accepts connections and then closes them.",
            "Check that Redis is listening on this port, that maxclients has not been reached"
                    + " (`INFO clients`), and whether the port requires TLS (rediss://). A proxy that"
                    + " does not support HELLO, such as twemproxy, requires"
                    + " quarkus.redis.protocol-negotiation=false.")),
    UNREACHABLE(Diagnosis.ofRetried("Redis is unreachable.", "Check the host and port.")),
    HOST_UNKNOWN(Diagnosis.ofRetried("The Redis hostname cannot be resolved.", "Check the hostname.")),
    CERTIFICATE_UNTRUSTED(Diagnosis.of("The Redis server certificate is not trusted.", "")),
    TLS_NOT_SPOKEN(Diagnosis.of(
            "Redis does not use TLS on this port.", "Use redis:// instead of rediss://, or specify the TLS port.")),
    TLS_FAILED(Diagnosis.of(
            "The TLS handshake with Redis failed.",
            "Check that this is the TLS port, and whether Redis requires a client certificate"
                    + " (tls-auth-clients).")),
    /** For a command with many arguments, Redis returns "unauthenticated multibulk" instead of NOAUTH. */
    PASSWORD_MISSING(
            "NOAUTH |unauthenticated multibulk", Diagnosis.of("Redis requires a password.", "Set PASSWORD_KEY.")),
    PASSWORD_REFUSED(
            "WRONGPASS ",
            Diagnosis.of("Redis authentication failed.", "Check PASSWORD_KEY and the username in the URL.")),
    /** Inside a script, Redis omits the NOPERM code, and the error text differs between Redis 7.0 and 7.2. */
    RIGHTS_MISSING(
            "NOPERM |The user executing the script can't|ACL failure in script",
            Diagnosis.of("The Redis user lacks required permissions.", RedisErrorMessage.PERMISSION_ADVICE + ".")),
    READ_ONLY(
            "READONLY ",
            Diagnosis.of(
                    "This Redis server is a replica.",
                    "Use the address of the primary (run `INFO replication` on the replica to find it),"
                            + " or set quarkus.redis.client-type=sentinel.")),
    PRIMARY_DOWN(
            "MASTERDOWN ",
            Diagnosis.of(
                    "This Redis server is a replica that has lost its primary.",
                    "Use the address of the primary, or set quarkus.redis.client-type=sentinel.")),
    REPLICAS_MISSING(
            "NOREPLICAS ",
            Diagnosis.ofRetried(
                    "Redis has too few replicas to accept writes.",
                    "Restore the replicas, or lower the required number with `CONFIG SET"
                            + " min-replicas-to-write`.")),
    OUT_OF_MEMORY(
            "OOM ",
            Diagnosis.of(
                    "Redis is out of memory.",
                    "Raise the limit with `CONFIG SET maxmemory`, or use a Redis server that is not"
                            + " shared with other applications.")),
    DISK_UNWRITABLE(
            "MISCONF ",
            Diagnosis.of(
                    "Redis cannot write to its disk and is rejecting all writes.",
                    "Free up disk space and check the Redis log. To accept writes without snapshots,"
                            + " run `CONFIG SET stop-writes-on-bgsave-error no`.")),
    LOADING("LOADING ", Diagnosis.ofRetried("Redis is loading its data.", "")),
    BUSY(
            "BUSY ",
            Diagnosis.of(
                    "Redis is blocked by a script from another application.",
                    "Stop the script with `SCRIPT KILL`. If it has already written data, only `SHUTDOWN"
                            + " NOSAVE` stops it, which loses all unsaved data.")),
    CLUSTER_NODE(
            "MOVED |ASK ",
            Diagnosis.of("This Redis server is a cluster node.", "Set quarkus.redis.client-type=cluster.")),
    CLUSTER_DOWN(
            "CLUSTERDOWN ",
            Diagnosis.of(
                    "The Redis cluster is not serving all hash slots.",
                    "Diagnose it with `redis-cli --cluster check <host:port>` and repair it with"
                            + " `redis-cli --cluster fix <host:port>`.")),
    PROTECTED_MODE(
            "DENIED ",
            Diagnosis.of(
                    "Redis is in protected mode and accepts only local connections.",
                    "Set a password in Redis (requirepass) and in PASSWORD_KEY.")),
    TOO_MANY_CONNECTIONS(
            "max number of clients",
            Diagnosis.of(
                    "Redis has reached its connection limit.",
                    "Raise the limit with `CONFIG SET maxclients`, or find clients to disconnect with"
                            + " `CLIENT LIST`.")),
    /** Any other error reply. */
    REFUSED(Diagnosis.ofRetried("Redis returned an error.", "Check the Redis log.")),
    /** Any other failure without a reply. */
    OTHER(Diagnosis.ofRetried("The request to Redis failed.", "Check the host and port."));

    /** A Redis error reply starts with an uppercase code. */
    private static final Pattern ERROR_REPLY = Pattern.compile("-?[A-Z]{3,}(?: .*)?", Pattern.DOTALL);

    private final Pattern pattern;

    @SuppressWarnings("ImmutableEnumChecker") // A diagnosis is immutable.
    final Diagnosis diagnosis;

    RedisFailure(Diagnosis diagnosis) {
        this("(?!)", diagnosis); // This pattern never matches.
    }

    RedisFailure(String pattern, Diagnosis diagnosis) {
        this.pattern = Pattern.compile(pattern);
        this.diagnosis = diagnosis;
    }

    /** Classifies an error by its cause chain. An error reply takes precedence over a later connection failure. */
    public static RedisFailure of(Throwable error) {
        // Check TLS first, because its messages can start with an uppercase word, like an error reply.
        if (Causes.isTlsFailure(error)) {
            boolean plaintext =
                    Causes.anyMatch(error, cause -> Causes.message(cause).contains("not an SSL/TLS record"));
            return plaintext ? TLS_NOT_SPOKEN : valueOf(Causes.classifyNetworkError(error));
        }
        return Causes.of(error)
                .map(Causes::message)
                .filter(message -> ERROR_REPLY.matcher(message).matches())
                .findFirst()
                .map(RedisFailure::ofErrorReply)
                .orElseGet(() -> valueOf(Causes.classifyNetworkError(error)));
    }

    private static RedisFailure ofErrorReply(String reply) {
        return Stream.of(values())
                .filter(failure -> failure.pattern.matcher(reply).find())
                .findFirst()
                .orElse(REFUSED);
    }
}
