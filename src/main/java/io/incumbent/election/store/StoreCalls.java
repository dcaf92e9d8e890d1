package io.incumbent.election.store;

import io.incumbent.platform.logging.OutageLog;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.Consumer;

/** Runs this instance's calls to the stores. Calls run independently of each other, and each has a timeout. */
public interface StoreCalls {

    /** A dependency that can fail. Outages are logged separately for each one. */
    enum Store {
        REDIS("redis fails: ", "Redis is available again"),
        /** PostgreSQL through the connection pool. */
        POSTGRES("postgres fails: ", "PostgreSQL is available again"),
        /** PostgreSQL through a new connection, which is needed to read a claim back. */
        READ_BACK(
                "cannot open a new PostgreSQL connection to verify a term, so this instance will not claim"
                        + " leadership: ",
                "PostgreSQL is accepting new connections again");

        final String failureMessage;
        final String recoveryMessage;

        Store(String failureMessage, String recoveryMessage) {
            this.failureMessage = failureMessage;
            this.recoveryMessage = recoveryMessage;
        }
    }

    /** What a call accesses. One can fail while another works, even if both are in PostgreSQL. */
    enum Target {
        LEASE,
        TERM,
        READ_BACK
    }

    /**
     * The kind of operation. Failures are tracked by kind because a store may serve reads while it rejects writes, or
     * accept releases while it rejects grants. {@code LEASE} and {@code TERM} are the writes other than grants.
     * {@link #implies} depends on the declaration order: read, write, grant.
     */
    enum CallKind {
        LEASE_READ(Target.LEASE),
        LEASE(Target.LEASE),
        LEASE_GRANT(Target.LEASE),
        TERM_READ(Target.TERM),
        TERM(Target.TERM),
        TERM_GRANT(Target.TERM),
        READ_BACK(Target.READ_BACK);

        private final Target target;

        CallKind(Target target) {
            this.target = target;
        }

        public Target target() {
            return target;
        }

        public Store store(LeaseStoreType leaseStore) {
            return switch (target) {
                case LEASE -> leaseStore == LeaseStoreType.REDIS ? Store.REDIS : Store.POSTGRES;
                case TERM -> Store.POSTGRES;
                case READ_BACK -> Store.READ_BACK;
            };
        }

        /**
         * Returns whether a successful call of this kind shows that calls of kind {@code other} work too. A successful
         * grant implies that writes work, and a successful write implies that reads work.
         */
        boolean implies(CallKind other) {
            return other.target == target && other.compareTo(this) <= 0;
        }
    }

    /**
     * Starts a call and returns immediately. A call that fails or times out may still have taken effect.
     *
     * @param call blocks until the store responds, and throws if it does not
     * @param callback is invoked once, on any thread, with the response, or with empty if there was none in time
     */
    <T> void submit(CallKind kind, Duration timeout, Callable<T> call, Consumer<Optional<T>> callback);

    /**
     * Like {@link #submit}, for a call that only tests a store. Its result does not affect the {@link #status}, on
     * which the health probes depend.
     *
     * @param callback receives the error code, or empty if the call succeeded
     */
    void check(CallKind kind, Duration timeout, Runnable call, Consumer<Optional<String>> callback);

    /** Returns the latest status of a store, or empty if it is not known. */
    Optional<OutageLog.Status> status(Store store);
}
