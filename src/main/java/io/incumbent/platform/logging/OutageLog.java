package io.incumbent.platform.logging;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import org.jboss.logging.Logger.Level;
import org.jspecify.annotations.Nullable;

/**
 * Logs the outages of one service. It writes a warning when an outage begins, another warning when the kind of failure
 * changes, and one line when the service recovers. Each of these is logged at most once a minute. All other failures
 * are only counted and logged at DEBUG. Once a specific cause has been logged, generic failures are suppressed. For
 * example, a timeout adds no information after an authentication failure.
 *
 * <p>Operations are tracked separately, because a service that serves reads but rejects writes is not healthy. An
 * outage ends when every failed operation has succeeded again, or on any success after {@link #FAILURE_EXPIRY} without
 * failures. If the whole service was unavailable, the first success ends the outage.
 *
 * <p>This class is thread-safe, and its lines are logged in the order of the events.
 */
public final class OutageLog {

    /** After this long without a new failure, any successful operation ends the outage. */
    private static final Duration FAILURE_EXPIRY = Duration.ofSeconds(30);

    /**
     * The minimum interval between identical lines. The extra second keeps the rate below the documented limit of one
     * line per minute.
     */
    private static final Duration REPEAT_INTERVAL = Duration.ofSeconds(61);

    private static final String UNNAMED_OPERATION = "";

    private static volatile Level recoveryLevel = Level.INFO;

    private final Log log;
    private final Function<Throwable, FailureKind> classifier;
    private final Function<Throwable, LogMessage> failureMessage;
    private final String recoveryMessage;
    private final InstantSource clock;
    private final Duration minOutageDuration;

    /**
     * Lets successful calls skip the lock. It is true if a status has been recorded, there is no outage, and no
     * recovery message is waiting to be logged.
     */
    private volatile boolean healthy;

    // The state of the current outage.
    private int consecutiveFailures;
    private Instant failingSince = Instant.EPOCH; // The first of the consecutive failures.
    private Instant lastFailureAt = Instant.EPOCH;
    /** The latest kind of failure for each failing operation. */
    private final Map<String, FailureKind> failingOperations = new HashMap<>();
    /**
     * Why the service rejects calls, or null if it is unavailable or only times out. A rejection, such as a wrong
     * password, also causes timeouts in the connection pool. The status then keeps showing the rejection.
     */
    private @Nullable FailureKind rejectionKind;

    // The state of the log. It can span several outages, because a recovery line may be rate-limited.
    private int unreportedFailures; // Counted since the last recovery line.
    /** The kinds of failure that have been logged since the last recovery line. */
    private final Set<FailureKind> loggedKinds = new HashSet<>();
    /** When each line was last logged, keyed by failure kind or by the recovery message. */
    private final Map<Object, Instant> lastLoggedAt = new HashMap<>();

    private volatile @Nullable Status status;

    /**
     * The latest known state of the service.
     *
     * @param since when the service entered this state, according to the wall clock
     * @param code the current {@link FailureKind#code()}, or empty if the service is reachable
     * @param lastError the most recent failure, which is kept after the outage has ended
     */
    public record Status(boolean reachable, Instant since, Optional<String> code, Optional<LastError> lastError) {

        /** Returns a copy without the last error, so that repeated failures produce equal statuses. */
        public Status withoutLastError() {
            return new Status(reachable, since, code, Optional.empty());
        }
    }

    /** The code and wall-clock time of a failure. */
    public record LastError(String code, Instant at) {}

    /** Creates a log that treats every failure as an outage. */
    public OutageLog(
            Log log,
            Function<Throwable, FailureKind> classifier,
            Function<Throwable, LogMessage> failureMessage,
            String recoveryMessage) {
        this(log, classifier, failureMessage, recoveryMessage, Duration.ZERO, InstantSource.system());
    }

    /**
     * Creates a log that ignores brief failures.
     *
     * @param failureMessage creates the warning for a failure, which must not contain secrets
     * @param recoveryMessage the text to log on recovery, to which the number of failures is added
     * @param minOutageDuration how long failures must persist to count as an outage
     */
    public OutageLog(
            Log log,
            Function<Throwable, FailureKind> classifier,
            Function<Throwable, LogMessage> failureMessage,
            String recoveryMessage,
            Duration minOutageDuration,
            InstantSource clock) {
        this.log = log;
        this.classifier = classifier;
        this.failureMessage = failureMessage;
        this.recoveryMessage = recoveryMessage;
        this.minOutageDuration = minOutageDuration;
        this.clock = clock;
    }

    /** Call this if the process logs only warnings, because its log would otherwise show outages but no recoveries. */
    public static void logRecoveriesAsWarnings() {
        recoveryLevel = Level.WARN;
    }

    /** Records a failure and returns the number of consecutive failures, including this one. */
    public int recordFailure(Throwable cause) {
        return recordFailure(UNNAMED_OPERATION, cause);
    }

    /** Like {@link #recordFailure(Throwable)}, for an operation whose name comes from a small, fixed set. */
    public synchronized int recordFailure(String operation, Throwable cause) {
        var now = clock.instant();
        var kind = classifier.apply(cause);
        failingOperations.put(operation, kind);
        lastFailureAt = now;
        failingSince = consecutiveFailures == 0 ? now : failingSince;
        consecutiveFailures++;
        unreportedFailures++;
        healthy = false;
        if (kind.hasSpecificCause()) {
            rejectionKind = kind.isServiceUnavailable() ? null : kind;
        }
        if (log.isDebugEnabled()) {
            log.debug("consecutive failures: " + consecutiveFailures, cause);
        }
        if (!now.isBefore(failingSince.plus(minOutageDuration))) {
            reportOutage(kind, cause, now);
        }
        return consecutiveFailures;
    }

    private void reportOutage(FailureKind kind, Throwable cause, Instant now) {
        var code = (rejectionKind == null ? kind : rejectionKind).code();
        status = new Status(false, failingSince, Optional.of(code), Optional.of(new LastError(code, now)));
        boolean addsInformation = !loggedKinds.contains(kind)
                && (kind.hasSpecificCause() || loggedKinds.stream().noneMatch(FailureKind::hasSpecificCause));
        if (addsInformation && tryAcquireLogPermit(kind, now)) {
            loggedKinds.add(kind);
            log.warn(failureMessage.apply(cause));
        }
    }

    private boolean tryAcquireLogPermit(Object key, Instant now) {
        var previous = lastLoggedAt.get(key);
        boolean allowed = previous == null || !now.isBefore(previous.plus(REPEAT_INTERVAL));
        if (allowed) {
            lastLoggedAt.put(key, now);
        }
        return allowed;
    }

    public void recordSuccess() {
        recordSuccess(UNNAMED_OPERATION);
    }

    public void recordSuccess(String operation) {
        if (!healthy) {
            endOutageIfRecovered(operation);
        }
    }

    /** Returns the latest status, or empty if none has been recorded yet. */
    public Optional<Status> status() {
        return Optional.ofNullable(status);
    }

    private synchronized void endOutageIfRecovered(String operation) {
        var now = clock.instant();
        failingOperations.remove(operation);
        failingOperations.values().removeIf(FailureKind::isServiceUnavailable); // The service has just responded.
        if (!failingOperations.isEmpty() && now.isBefore(lastFailureAt.plus(FAILURE_EXPIRY))) {
            return;
        }
        failingOperations.clear();
        rejectionKind = null;
        consecutiveFailures = 0;
        var since = status().filter(Status::reachable).map(Status::since).orElse(now);
        status = new Status(true, since, Optional.empty(), status().flatMap(Status::lastError));
        if (!loggedKinds.isEmpty() && tryAcquireLogPermit(recoveryMessage, now)) {
            log.log(recoveryLevel, LogMessage.of(recoveryMessage).with("failures", unreportedFailures));
            loggedKinds.clear();
            unreportedFailures = 0;
        }
        healthy = loggedKinds.isEmpty(); // If the recovery line was rate-limited, the next success tries again.
    }
}
