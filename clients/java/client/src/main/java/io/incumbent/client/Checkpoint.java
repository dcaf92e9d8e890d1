package io.incumbent.client;

import java.util.Optional;

/**
 * What a framework held in memory for a transaction when fenced work began. A savepoint restores none of it. This
 * interface is for framework modules.
 */
@FunctionalInterface
public interface Checkpoint {

    /**
     * State that may outlast a rollback to the savepoint.
     *
     * @param reason completes the sentence "The work cannot be rolled back on its own, because ..."
     * @param onlyAfterWrites whether the state is still valid if the work has not written to the database
     */
    record Leftover(String reason, boolean onlyAfterWrites) {

        public static Leftover of(String reason) {
            return new Leftover(reason, false);
        }

        public static Leftover event() {
            return of("it published a transactional event or registered a callback");
        }

        public static Leftover secondTransaction() {
            return of("a transaction on a second data source or XA resource is open");
        }

        /** The work may have added to a callback or a resource that was there before, such as a batch. */
        public static Leftover unknown(Object participant) {
            return of("the client cannot inspect " + participant.getClass().getName()
                    + ", which takes part in the transaction");
        }
    }

    /** Returns empty only if the work is known to have left nothing behind. */
    Optional<Leftover> findLeftover();
}
