package io.incumbent.webhook.intake.write;

import io.incumbent.election.FenceException;
import io.incumbent.platform.database.connection.ConnectionPool;
import io.incumbent.platform.database.connection.PoolExhaustedException;
import io.incumbent.platform.database.driver.SqlStates;
import io.incumbent.platform.database.sql.Sql;
import io.incumbent.platform.database.sql.SqlStatement;
import io.incumbent.platform.logging.Log;
import io.incumbent.platform.loop.BatchQueue;
import io.incumbent.webhook.intake.row.Fingerprint;
import io.incumbent.webhook.transfer.TransferSize;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Completes the waiting requests that repeat a stored one, ahead of their turn and without sending their bodies.
 * Otherwise, a sender whose upload outlasts its request would never receive a success response. A duplicate adds
 * nothing to the queue of signals, so it can overtake other requests.
 *
 * <p>A query selects the likely resends, and the usual transaction decides. Whatever turns out to be new, or cannot be
 * completed for any other reason, keeps its place.
 */
final class WaitingResends {

    /** Stores duplicates with {@link SeparateBodies#copy}, and completes their requests. */
    @FunctionalInterface
    interface Store {
        void run(List<PendingSignal> resends) throws SQLException;
    }

    /** What a request has in common with its resends: its key, or else its fingerprint. */
    private record Identity(String source, Optional<String> key, Optional<Fingerprint> fingerprint) {

        static Identity of(PendingSignal pending) {
            var signal = pending.row().signal();
            var key = signal.key();
            var text = key.fingerprint().isPresent() ? Optional.<String>empty() : Optional.of(key.text());
            return new Identity(signal.source(), text, key.fingerprint());
        }
    }

    /** @param toStore the same request, adapted to the {@link DatabaseEncoding} if that has proved necessary */
    private record Candidate(PendingSignal original, PendingSignal toStore) {

        Identity storedIdentity() {
            return Identity.of(toStore);
        }
    }

    private static final Log LOG = Log.of(SignalWriter.class);

    private static final SqlStatement SELECT_KNOWN = SqlStatement.load("webhook/separate_bodies.sql", "select_known");

    /** Limits the bodies that PostgreSQL copies in one transaction, unless there is only one. */
    private static final int MAX_COPIED_BYTES = 16 * 1024 * 1024;

    /** About the size of a transaction's statements, so fewer rows at a time would gain nothing. */
    private static final int MIN_SENT_BYTES = 16 * 1024;

    private final String group;
    private final ConnectionPool connections;
    private final TransferSize size;
    private final Store store;
    private volatile Optional<BatchQueue<PendingSignal>> queue = Optional.empty();

    WaitingResends(String group, ConnectionPool connections, TransferSize size, Store store) {
        this.group = group;
        this.connections = connections;
        this.size = size;
        this.store = store;
    }

    /** Sets the queue whose requests wait behind the batches. */
    void watch(BatchQueue<PendingSignal> writeQueue) {
        queue = Optional.of(writeQueue);
    }

    Search newSearch() {
        return new Search();
    }

    /** The search for resends while one batch is stored. It is not thread-safe. */
    final class Search {
        /** The requests that are not looked up again until an equal one has been stored. */
        private final Set<Identity> unknown = new HashSet<>();

        private Search() {}

        void recordStored(List<PendingSignal> part) {
            part.forEach(pending -> unknown.remove(Identity.of(pending)));
        }

        /** Completes the resends in the rest of the batch and in the queue, and returns what remains of the batch. */
        List<PendingSignal> completeResends(List<PendingSignal> batch) {
            var remaining = new ArrayList<>(batch);
            var candidates = Stream.concat(batch.stream(), queue.stream().flatMap(items -> items.waiting().stream()))
                    .filter(pending -> !unknown.contains(Identity.of(pending)))
                    .toList();
            try {
                complete(
                        candidates,
                        /* adapt= */ false,
                        completed -> {
                            remaining.remove(completed);
                            queue.ifPresent(items -> items.remove(completed));
                        });
            } catch (FenceException | PoolExhaustedException | SQLException e) {
                // The write of these requests reports a lasting problem.
                LOG.debug("failed to complete resends without their bodies", e);
            }
            return remaining;
        }

        private void complete(List<PendingSignal> candidates, boolean adapt, Consumer<PendingSignal> onCompleted)
                throws SQLException {
            var open = new ArrayList<Candidate>();
            for (var pending : candidates) {
                open.add(new Candidate(pending, adapt ? adapted(pending) : pending));
            }
            try {
                retainKnown(open);
                while (!open.isEmpty()) {
                    var next = open.subList(0, countForOneTransaction(open));
                    storeDuplicates(next).forEach(completed -> onCompleted.accept(completed.original()));
                    next.clear();
                }
            } catch (FenceException | SQLException e) {
                var cause = e instanceof FenceException ? e.getCause() : e;
                if (adapt || !(cause instanceof SQLException error && SqlStates.isUntranslatable(error))) {
                    throw e;
                }
                complete(open.stream().map(Candidate::original).toList(), /* adapt= */ true, onCompleted);
            }
        }

        /** Keeps only the likely resends. Those whose senders are still waiting come first. */
        private void retainKnown(List<Candidate> candidates) throws SQLException {
            var identities = candidates.stream()
                    .map(Candidate::storedIdentity)
                    .distinct()
                    .toList();
            var known = identities.isEmpty()
                    ? Set.<Identity>of()
                    : connections.withConnection(connection -> findKnown(connection, identities));
            var waiting = new ArrayList<Candidate>();
            var timedOut = new ArrayList<Candidate>();
            for (var candidate : candidates) {
                if (known.contains(candidate.storedIdentity())) {
                    (candidate.original().completion().isDone() ? timedOut : waiting).add(candidate);
                } else {
                    unknown.add(Identity.of(candidate.original()));
                }
            }
            candidates.clear();
            candidates.addAll(waiting);
            candidates.addAll(timedOut);
        }

        /** Returns the requests that have been completed. */
        private List<Candidate> storeDuplicates(List<Candidate> candidates) throws SQLException {
            var duplicates = new ArrayList<>(candidates);
            while (!duplicates.isEmpty()) {
                try {
                    store.run(duplicates.stream()
                            .map(candidate -> candidate.toStore().asUpload())
                            .toList());
                    break;
                } catch (SeparateBodies.MissingException e) {
                    var missing = duplicates.stream()
                            .filter(candidate -> e.concerns(candidate.toStore().row()))
                            .toList();
                    missing.forEach(candidate -> unknown.add(Identity.of(candidate.original())));
                    duplicates.removeAll(missing);
                }
            }
            return duplicates;
        }
    }

    private PendingSignal adapted(PendingSignal pending) throws SQLException {
        return connections.withConnection(connection -> DatabaseEncoding.adapt(connection, pending));
    }

    /** Buffered rows need a transaction of their own, because ordered ones must have the same source. */
    private int countForOneTransaction(List<Candidate> resends) {
        boolean buffered = resends.getFirst().toStore().row().isBuffered();
        int count = 0;
        long sent = 0;
        long copied = 0;
        for (var candidate : resends) {
            var pending = candidate.toStore();
            sent += pending.sizeWithoutBody();
            copied += pending.row().mayBeResend() ? pending.bodySize() : 0;
            if (sent > Math.clamp(size.bytes(), MIN_SENT_BYTES, TransferSize.FULL)
                    || copied > MAX_COPIED_BYTES
                    || pending.row().isBuffered() != buffered) {
                break;
            }
            count++;
        }
        return Math.max(1, count);
    }

    private Set<Identity> findKnown(Connection connection, List<Identity> identities) throws SQLException {
        return Set.copyOf(SELECT_KNOWN
                .with("group_name", group)
                .with("sources", Sql.column(identities, String[]::new, Identity::source))
                .with(
                        "keys",
                        Sql.column(
                                identities,
                                String[]::new,
                                identity -> identity.key().orElse(null)))
                .with(
                        "digests",
                        Sql.column(
                                identities,
                                byte[][]::new,
                                identity -> identity.fingerprint()
                                        .map(fingerprint -> fingerprint.digest().array())
                                        .orElse(null)))
                .query(connection, row -> identities.get(row.getInt("n") - 1)));
    }
}
