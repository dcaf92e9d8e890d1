package io.incumbent.hibernate;

import io.incumbent.client.Checkpoint;
import io.incumbent.client.Checkpoint.Leftover;
import jakarta.persistence.EntityManager;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.hibernate.engine.spi.SessionImplementor;

/** Takes the checkpoints of the Hibernate sessions in one transaction. This class is for framework modules. */
public final class SessionCheckpoints {

    private static final long EXPENSIVE_ENTITY_COUNT = 1_000_000;

    /** Covers sessions with few but large entities. */
    private static final Duration EXPENSIVE_DURATION = Duration.ofSeconds(2);

    private final Supplier<List<EntityManager>> managers;
    private final IdentityHashMap<SessionImplementor, SessionSnapshot> latest = new IdentityHashMap<>();
    private long visitedEntities;
    private long spentNanos;
    private boolean warned;

    /** @param managers returns the entity managers that the transaction currently uses */
    public SessionCheckpoints(Supplier<List<EntityManager>> managers) {
        this.managers = managers;
    }

    /** With another JPA provider or an incompatible version of Hibernate, the checkpoint permits no recovery. */
    public Checkpoint take() {
        try {
            for (var session : sessions()) {
                long start = System.nanoTime();
                var snapshot =
                        latest.computeIfAbsent(session, SessionSnapshot::empty).next();
                latest.put(session, snapshot);
                recordCost(snapshot.entities().size(), System.nanoTime() - start);
            }
        } catch (RuntimeException | LinkageError e) {
            return () -> Optional.of(Leftover.of("the client cannot inspect the JPA provider (" + e + ")"));
        }
        var snapshots = new IdentityHashMap<>(latest); // Nested work takes later snapshots.
        return () -> findLeftover(snapshots);
    }

    private Optional<Leftover> findLeftover(IdentityHashMap<SessionImplementor, SessionSnapshot> snapshots) {
        var change = Change.NONE;
        for (var session : sessions()) {
            change = change.and(
                    snapshots.computeIfAbsent(session, SessionSnapshot::empty).compare());
        }
        return switch (change) {
            case NONE -> Optional.empty();
            case LOADED ->
                Optional.of(new Leftover("it used JPA entities, which may reflect writes that were rolled back", true));
            case MODIFIED -> Optional.of(Leftover.of("it may have changed, locked or flushed JPA entities"));
        };
    }

    private List<SessionImplementor> sessions() {
        return managers.get().stream()
                .map(manager -> (SessionImplementor) manager.getDelegate())
                .toList();
    }

    private void recordCost(int entities, long nanos) {
        visitedEntities += entities;
        spentNanos += nanos;
        if (!warned && (visitedEntities > EXPENSIVE_ENTITY_COUNT || spentNanos > EXPENSIVE_DURATION.toNanos())) {
            warned = true;
            System.getLogger("io.incumbent.client")
                    .log(
                            Level.WARNING,
                            "Term.fenced is slow in this transaction, because each call compares or copies all of its "
                                    + entities + " managed JPA entities. Use one transaction per item, or commit in"
                                    + " smaller chunks.");
        }
    }
}
