package io.incumbent.election;

import io.incumbent.platform.database.sql.Sql;
import io.incumbent.platform.database.sql.SqlStatement;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * Fenced work that consists of a single query, which lets the fence send its own check, the query, and the commit in
 * one round trip. The query can also run without the fence, in which case the term is empty.
 *
 * @param statement returns the bound query for a term
 * @param rowMapper returns the row mapper for a term
 */
public record FencedStatement<T>(
        Function<Optional<Term>, SqlStatement> statement, Function<Optional<Term>, Sql.RowMapper<T>> rowMapper)
        implements FencedWork<List<T>> {
    /** Returns a copy that first runs another statement, in the same round trip and transaction. */
    public FencedStatement<T> after(SqlStatement first) {
        return new FencedStatement<>(statement.andThen(first::then), rowMapper);
    }

    @Override
    public List<T> run(Connection connection, Term term) throws SQLException {
        return run(connection, Optional.of(term));
    }

    public List<T> run(Connection connection, Optional<Term> term) throws SQLException {
        return statement.apply(term).query(connection, rowMapper.apply(term));
    }
}
