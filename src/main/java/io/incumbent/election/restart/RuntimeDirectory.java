package io.incumbent.election.restart;

import io.incumbent.platform.logging.Log;
import io.incumbent.platform.logging.LogMessage;
import io.incumbent.platform.time.Deadline;
import io.incumbent.platform.time.Ticker;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;

/**
 * Reads the IDs of crashed processes from the runtime directory, and saves this process's ID there for use after a
 * restart. If no directory is configured or its content is invalid, no process is considered crashed.
 */
public final class RuntimeDirectory {

    private static final Log LOG = Log.of(RuntimeDirectory.class);

    /** Added to the saved deadline, so that the file is written once per renewal instead of once per API response. */
    private static final Duration DEADLINE_PADDING = Duration.ofMillis(50);

    private final Callable<Optional<RestartFile>> opener;
    private final Ticker ticker;
    private Optional<RestartFile> file = Optional.empty();
    private volatile RestartRecord record;
    private volatile List<String> crashedInstances = List.of();
    private volatile Deadline releaseAt;

    /**
     * @param opener opens the file, and is called only if this process joins the election. It returns empty if no
     *     directory is configured, and throws if the directory cannot be used.
     */
    public RuntimeDirectory(Callable<Optional<RestartFile>> opener, Ticker ticker) {
        this.opener = opener;
        this.ticker = ticker;
        this.record = new RestartRecord(List.of(), ticker.nanos());
        this.releaseAt = new Deadline(record.reportedUntil());
    }

    /**
     * Loads the restart record and adds this instance's ID, which must not change afterward. This must complete before
     * the first bid.
     */
    public synchronized void initialize(String instance) {
        try {
            var opened = opener.call();
            if (opened.isPresent()) {
                load(instance, opened.get());
            }
        } catch (Exception e) {
            LOG.warn(LogMessage.of("incumbent.instance.runtime-directory cannot be used. If this process"
                            + " crashes while it is the leader, there will be no leader until its lease expires,"
                            + " even if it is restarted immediately.")
                    .withQuoted("error", e));
        }
    }

    private void load(String instance, RestartFile opened) throws IOException {
        var storedRecord = RestartRecord.decode(opened.read(), opened.fileId()).orElse(record);
        releaseAt = new Deadline(storedRecord.reportedUntil()).later(releaseAt);
        crashedInstances = storedRecord.withoutInstances(List.of(instance)).instances();
        file = Optional.of(opened);
        save(storedRecord.withInstance(instance));
    }

    /**
     * Saves how long an application may rely on this instance's leadership. Call this before reporting the leadership
     * to the application.
     *
     * @throws UncheckedIOException if the file can be neither updated nor cleared. The caller must not report the
     *     leadership in that case, because the next process would release the lease too early.
     */
    public void recordValidityPeriod(Duration trustedFor) {
        long until = ticker.nanos() + trustedFor.toNanos();
        if (trustedFor.isPositive() && until - record.reportedUntil() > 0) {
            extendReportedUntil(until);
        }
    }

    /** Repeats the comparison under the lock, because another thread may have saved a later deadline. */
    private synchronized void extendReportedUntil(long until) {
        if (until - record.reportedUntil() > 0) {
            save(record.withReportedUntil(until + DEADLINE_PADDING.toNanos()));
        }
    }

    /** Returns the IDs of the crashed instances that may still hold the lease or the term. */
    public List<String> crashedInstances() {
        return crashedInstances;
    }

    /**
     * Returns when it is safe to release the crashed instances' lease and term, because every validity period that they
     * reported has ended.
     */
    public Deadline releaseAt() {
        return releaseAt;
    }

    public synchronized void markReleased(List<String> instances) {
        crashedInstances = List.of();
        save(record.withoutInstances(instances));
    }

    private void save(RestartRecord next) {
        file.ifPresent(target -> write(target, next));
        record = next;
    }

    /**
     * Writes the record. If the write fails, the file is cleared, so that a restarted process does not release the
     * lease too early based on an outdated record.
     */
    private void write(RestartFile target, RestartRecord next) {
        try {
            target.write(next.encode(target.fileId()));
        } catch (IOException e) {
            try {
                target.clear();
            } catch (IOException clearFailure) {
                throw new UncheckedIOException(clearFailure);
            }
            file = Optional.empty();
            LOG.warn(
                    LogMessage.of("incumbent.instance.runtime-directory is no longer used because a write to it failed")
                            .withQuoted("error", e.getMessage()));
        }
    }
}
