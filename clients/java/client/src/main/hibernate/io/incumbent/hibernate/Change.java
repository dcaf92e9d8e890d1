package io.incumbent.hibernate;

/** What has happened to a part of a Hibernate session since it was copied, in order of severity. */
enum Change {
    NONE,
    /** Hibernate has exchanged data with the database, and its view is wrong if a write is rolled back. */
    LOADED,
    MODIFIED;

    static Change modifiedUnless(boolean same) {
        return same ? NONE : MODIFIED;
    }

    Change and(Change other) {
        return compareTo(other) >= 0 ? this : other;
    }
}
