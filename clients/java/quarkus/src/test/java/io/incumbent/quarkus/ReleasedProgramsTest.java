package io.incumbent.quarkus;

import static io.incumbent.client.testing.RealInstance.SUPERSEDE_TERM;
import static io.incumbent.client.testing.RealInstance.takeInvoices;
import static io.incumbent.client.testing.Sql.insert;
import static io.incumbent.client.testing.Sql.query;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.incumbent.client.SqlWork;
import io.incumbent.client.StaleTermException;
import io.incumbent.client.Term;
import io.incumbent.client.testing.RealInstance;
import io.quarkus.test.junit.QuarkusTest;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import jakarta.transaction.Transactional;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicBoolean;
import javax.sql.DataSource;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests common ways in which applications combine the client with the framework. */
@QuarkusTest
@Timeout(300)
class ReleasedProgramsTest {

    @ApplicationScoped
    static class Program {
        @LeaderOnly
        Optional<Term> term() {
            return Optional.of(Term.current());
        }

        @Transactional
        <T> T transaction(Callable<T> work) throws Exception {
            return work.call();
        }
    }

    @Inject
    Program program;

    @Inject
    DataSource dataSource;

    @Inject
    @io.quarkus.agroal.DataSource("second")
    DataSource second;

    @BeforeEach
    void resetTable() throws SQLException {
        RealInstance.createInvoices(dataSource);
        takeInvoices(dataSource);
    }

    @Test
    void staleTermThrowsBeforeThePayment() throws SQLException {
        var paid = new AtomicBoolean();
        assertThatThrownBy(() -> inOuterWork(() -> {
                    fenced(
                            dataSource,
                            connection -> insert(connection, "payment")
                                    + query(connection, SUPERSEDE_TERM + " RETURNING term"));
                    return paid.getAndSet(true);
                }))
                .hasStackTraceContaining("StaleTermException");
        assertThat(paid).isFalse();
        assertThat(takeInvoices(dataSource)).isEmpty();
    }

    @Test
    void secondDataSourceIsIndependentOfTheWork() throws SQLException {
        assertThatThrownBy(() -> fenced(dataSource, connection -> {
                    insert(connection, "undone");
                    insert(second, "autocommit");
                    try (var other = second.getConnection()) {
                        other.setAutoCommit(false);
                        insert(other, "manual");
                        other.commit();
                    }
                    fenced(second, other -> insert(other, "fenced"));
                    throw new SQLException("bad item");
                }))
                .hasMessage("bad item");
        assertThat(takeInvoices(dataSource)).containsExactlyInAnyOrder("autocommit", "manual", "fenced");
    }

    @Test
    void transactionalMethodOnASecondDataSourceIsAtomic() throws SQLException {
        inOuterWork(() -> program.transaction(() -> insert(second, "a") + insert(second, "b")));
        assertThatThrownBy(() -> inOuterWork(() -> program.transaction(() -> {
                    insert(second, "undone");
                    throw new IllegalStateException("bad item");
                })))
                .hasRootCauseMessage("bad item");
        assertThat(takeInvoices(dataSource)).containsExactlyInAnyOrder("a", "b");
    }

    @Test
    void workCanUseAndCloseAnOlderConnection() throws SQLException {
        var older = dataSource.getConnection();
        assertThatThrownBy(() -> fenced(dataSource, connection -> {
                    try (older) {
                        insert(connection, query(older, "SELECT 'item'"));
                    }
                    return query(connection, SUPERSEDE_TERM + " RETURNING term");
                }))
                .isInstanceOf(StaleTermException.class);
        assertThat(takeInvoices(dataSource)).isEmpty();
    }

    @Test
    void failedNestedWorkDoesNotDiscardTheOuterWork() throws SQLException {
        fenced(dataSource, outer -> {
            assertThatThrownBy(() -> fenced(dataSource, inner -> query(inner, "SELECT 1 / 0")))
                    .hasMessageContaining("division by zero");
            return insert(outer, "item");
        });
        assertThat(takeInvoices(dataSource)).containsExactly("item");
    }

    @Test
    void poolResetsTheAttributesThatTheWorkHasSet() throws SQLException {
        var used = fenced(dataSource, connection -> {
            connection.setReadOnly(true);
            return connection.unwrap(Connection.class);
        });
        boolean leaked = used.isReadOnly();
        used.setReadOnly(false);
        assertThat(leaked).isFalse();
    }

    private <T> T inOuterWork(Callable<T> work) throws SQLException {
        return fenced(dataSource, connection -> {
            try {
                return work.call();
            } catch (Exception e) {
                throw new SQLException(e);
            }
        });
    }

    private <T> T fenced(DataSource source, SqlWork<T> work) throws SQLException {
        return RealInstance.awaitTerm(program::term).fenced(source, "public", work);
    }
}
