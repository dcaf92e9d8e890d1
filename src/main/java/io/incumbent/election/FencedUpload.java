package io.incumbent.election;

import java.sql.Connection;
import java.sql.SQLException;

/**
 * Fenced work that sends large bodies. The term is checked after the work and before the commit, so a slow or
 * interrupted upload cannot delay the next term. If the term has ended by then, the work is rolled back.
 */
public record FencedUpload<T>(FencedWork<T> work) implements FencedWork<T> {

    @Override
    public T run(Connection connection, Term term) throws SQLException {
        return work.run(connection, term);
    }
}
