package io.incumbent.platform.database.locks;

import io.incumbent.platform.logging.Diagnosis;
import io.incumbent.platform.logging.LogMessage;
import io.incumbent.platform.logging.LogText;
import java.time.Duration;
import java.util.Optional;

/**
 * A transaction that holds one of Incumbent's locks, as seen by one query.
 *
 * @param pid the process ID of its backend, or zero for a prepared transaction
 * @param transaction the virtual transaction ID, which PostgreSQL also reveals to other roles
 * @param clientWait identifies the point at which the backend waits for its client, and changes with every message. It
 *     is empty if the backend is busy, or if its activity is hidden from this role.
 * @param hasWaiter whether a migration or a statement of this group is waiting for this transaction
 * @param blocksClaim whether it is known to hold a row or a table that a takeover in this group needs
 */
public record LockHolder(
        int pid,
        String transaction,
        Kind kind,
        Optional<String> clientWait,
        boolean hasWaiter,
        boolean blocksClaim,
        String role,
        String application) {

    /** The kind of transaction, which is derived only from its locks, never from its role or application name. */
    public sealed interface Kind {}

    /** Incumbent's own fenced transaction or claim, or any other holder of the group's fence lock. */
    public record Fenced() implements Kind {}

    /** An application's transaction that has called {@code incumbent_fence}. A limit of zero means no limit. */
    public record FencedApplication(Duration limit) implements Kind {}

    /** The holder of the schema lock. */
    public record Migration(boolean locksTables) implements Kind {}

    /** A {@link BodyTransfer} of this group. */
    public record Transfer() implements Kind {}

    /**
     * An unfenced write of this group that is in the middle of a request or a response, where no timeout of the server
     * applies. It has a limit even if no statement waits for it, because the queue skips the rows that it has locked.
     */
    public record Exchange() implements Kind {}

    /** Any other writer, such as an operator's transaction or another group's. */
    public record Writer() implements Kind {}

    /** Someone else's transaction that has locked a table or rows without writing, such as an administrator's. */
    public record Maintenance() implements Kind {}

    public boolean holdsFence() {
        return kind instanceof Fenced || kind instanceof FencedApplication;
    }

    /** Returns a key that stays the same for the duration of the transaction. */
    public String key() {
        return pid + "/" + transaction;
    }

    /** Names this transaction, and says how to end it. Only operators see its role and application name. */
    public Diagnosis diagnosis() {
        return diagnosis(pid).withDetails(details()).withPublicDetails("");
    }

    /**
     * Names a blocking backend, and says how to end it. The suggested statement never terminates a commit that waits
     * for a replica. It also skips a backend whose activity the user cannot see, because it could be such a commit.
     */
    public static Diagnosis diagnosis(int pid) {
        if (pid == 0) {
            return Diagnosis.of(
                    "A prepared transaction in PostgreSQL holds a lock that Incumbent needs.",
                    "Find it in pg_prepared_xacts, and end it with COMMIT PREPARED or ROLLBACK PREPARED.");
        }
        return Diagnosis.of(
                "PostgreSQL process " + pid + " holds a lock that Incumbent needs.",
                "To end it, unless it is waiting for a synchronous replica, run this as its role or as a superuser:"
                        + " SELECT pg_terminate_backend(" + pid + ") FROM pg_stat_activity WHERE pid = " + pid
                        + " AND state IS NOT NULL AND wait_event IS DISTINCT FROM 'SyncRep';");
    }

    LogMessage details() {
        return LogMessage.of("")
                .with("pid", pid)
                .withQuoted("role", LogText.sanitizeValue(role))
                .withQuoted("application", LogText.sanitizeValue(application));
    }
}
