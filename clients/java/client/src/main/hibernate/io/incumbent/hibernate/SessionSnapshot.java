package io.incumbent.hibernate;

import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import org.hibernate.Hibernate;
import org.hibernate.collection.spi.PersistentCollection;
import org.hibernate.engine.spi.SessionImplementor;
import org.hibernate.event.spi.EventType;
import org.hibernate.resource.transaction.internal.SynchronizationRegistryStandardImpl;

/**
 * Detects what work has done to a Hibernate session. It never flushes, because the application's pending changes may
 * not be valid yet.
 *
 * @param entities the loaded entities, in the order in which they entered the session
 */
@SuppressWarnings("ReferenceEquality") // Hibernate tracks its objects by identity.
record SessionSnapshot(
        SessionImplementor session,
        SessionActivity activity,
        SessionActivity.Counts counts,
        Pending pending,
        List<EntityState> entities) {

    /** What the session will do at the commit. A deletion by reference, for example, has no entity. */
    record Pending(int insertions, int deletions, int synchronizations, boolean hasCallbacks) {

        static Pending of(SessionImplementor session) {
            var queue = session.getActionQueue();
            var registry = (SynchronizationRegistryStandardImpl)
                    session.getTransactionCoordinator().getLocalSynchronizations();
            return new Pending(
                    queue.numberOfInsertions(),
                    queue.numberOfDeletions(),
                    registry.getNumberOfRegisteredSynchronizations(),
                    queue.hasBeforeTransactionActions());
        }
    }

    /** Returns the state that the session had when it was opened, and starts to count its operations. */
    static SessionSnapshot empty(SessionImplementor session) {
        var activity = new SessionActivity();
        session.getEventListenerManager().addListener(activity);
        return new SessionSnapshot(session, activity, activity.counts(), new Pending(0, 0, 0, false), List.of());
    }

    /** Returns the current state. It shares the copies of unchanged entities, because comparing is much cheaper. */
    SessionSnapshot next() {
        var entries = session.getPersistenceContextInternal().reentrantSafeEntityEntries();
        var copies = new AttributeCopies(session);
        var states = new ArrayList<EntityState>(entries.length);
        int position = 0;
        for (var entry : entries) {
            var entity = entry.getKey();
            if (!isAt(position, entity) && !Hibernate.isInitialized(entity)) {
                continue;
            }
            while (position < entities.size() && !isAt(position, entity)) {
                position++; // That entity has left the session.
            }
            boolean unchanged =
                    isAt(position, entity) && entities.get(position).compare(entry.getValue()) == Change.NONE;
            states.add(unchanged ? entities.get(position) : new EntityState(entity, entry.getValue(), copies));
            position++;
        }
        return new SessionSnapshot(session, activity, activity.counts(), Pending.of(session), states);
    }

    Change compare() {
        return Change.modifiedUnless(pending.equals(Pending.of(session)))
                .and(compareActivity())
                .and(compareEntities());
    }

    private boolean isAt(int position, Object entity) {
        return position < entities.size() && entities.get(position).entity() == entity;
    }

    private Change compareActivity() {
        var now = activity.counts();
        boolean mayHaveQueuedCallback =
                now.statements() > counts.statements() && (pending.hasCallbacks() || reportsInsertsAfterCommit());
        // A put without a lookup is an invalidation, which is harmless.
        boolean cachedResult = now.cacheGets() > counts.cacheGets() && now.cachePuts() > counts.cachePuts();
        return mayHaveQueuedCallback || now.flushedStatements() > counts.flushedStatements() || cachedResult
                ? Change.LOADED
                : Change.NONE;
    }

    /** An entity with an identity column is inserted without a flush. */
    private boolean reportsInsertsAfterCommit() {
        var listeners = session.getFactory().getEventEngine().getListenerRegistry();
        return session.getActionQueue().hasAfterTransactionActions()
                && !listeners
                        .getEventListenerGroup(EventType.POST_COMMIT_INSERT)
                        .isEmpty();
    }

    private Change compareEntities() {
        var context = session.getPersistenceContextInternal();
        var copied = new IdentityHashMap<Object, EntityState>(entities.size());
        var change = Change.NONE;
        for (var state : entities) {
            copied.put(state.entity(), state);
            var entry = context.getEntry(state.entity());
            change = change.and(entry == null ? Change.MODIFIED : state.compare(entry));
        }
        for (var entry : context.reentrantSafeEntityEntries()) {
            if (!copied.containsKey(entry.getKey())) {
                change = change.and(EntityState.ofNewEntity(entry.getKey(), entry.getValue()));
            }
        }
        var collections = new ArrayList<PersistentCollection<?>>();
        context.forEachCollectionEntry((collection, entry) -> collections.add(collection), true);
        var copies = new AttributeCopies(session);
        for (var collection : collections) {
            // A collection has no owner until it is flushed. Its entity is then either copied or new and unsaved.
            if (collection.getOwner() != null && !copied.containsKey(collection.getOwner())) {
                change = change.and(Change.modifiedUnless(copies.isAsLoaded(collection)))
                        .and(collection.wasInitialized() ? Change.LOADED : Change.NONE);
            }
        }
        return change;
    }
}
