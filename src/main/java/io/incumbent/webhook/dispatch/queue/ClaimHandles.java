package io.incumbent.webhook.dispatch.queue;

import io.incumbent.platform.database.sql.Sql;
import io.incumbent.platform.database.sql.SqlStatement;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.function.Predicate;

/**
 * Binds a set of claim handles to a statement as three arrays. The handles are always sorted the same way, so that
 * concurrent statements do not deadlock.
 */
record ClaimHandles(List<ClaimHandle> list) {

    private static final Comparator<ClaimHandle> ORDER =
            Comparator.comparing(ClaimHandle::signal).thenComparingInt(ClaimHandle::attempt);

    static ClaimHandles of(Collection<ClaimHandle> handles) {
        return new ClaimHandles(handles.stream().sorted(ORDER).toList());
    }

    Object signals() {
        return Sql.column(list, UUID[]::new, ClaimHandle::signal);
    }

    SqlStatement bindTo(SqlStatement statement, String group) {
        return statement
                .with("group_name", group)
                .with("signals", signals())
                .with("owners", Sql.column(list, String[]::new, ClaimHandle::owner))
                .with("attempts", Sql.column(list, Integer[]::new, ClaimHandle::attempt));
    }

    /** Returns the handle that a result row refers to by its ordinal {@code n}. */
    ClaimHandle handleForRow(ResultSet row) throws SQLException {
        return list.get(row.getInt("n") - 1);
    }

    /** Runs the query and returns the handles that its rows refer to. Skips the query if there are no handles. */
    Set<ClaimHandle> query(Connection connection, SqlStatement statement) throws SQLException {
        return list.isEmpty() ? Set.of() : Set.copyOf(statement.query(connection, this::handleForRow));
    }

    ClaimHandles filter(Predicate<ClaimHandle> predicate) {
        return new ClaimHandles(list.stream().filter(predicate).toList());
    }
}
