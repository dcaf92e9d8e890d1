package io.incumbent.quarkus;

import static io.incumbent.client.testing.RealInstance.SUPERSEDE_TERM;
import static io.incumbent.client.testing.RealInstance.takeInvoices;
import static io.incumbent.client.testing.Sql.insert;
import static io.incumbent.client.testing.Sql.query;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.incumbent.client.SqlWork;
import io.incumbent.client.Term;
import io.incumbent.client.testing.RealInstance;
import io.quarkus.narayana.jta.QuarkusTransaction;
import io.quarkus.test.junit.QuarkusTest;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import jakarta.transaction.Transactional;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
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
    void errorForASecondDataSourceNamesTheRemedy() throws SQLException {
        List<SqlWork<String>> uses =
                List.of(connection -> insert(second, "b"), connection -> fenced(second, other -> insert(other, "b")));
        for (var use : uses) {
            SqlWork<String> work = connection -> insert(connection, "a") + use.run(connection);
            assertThatThrownBy(() -> fenced(dataSource, work))
                    .hasMessageContainingAll("second data source", "QuarkusTransaction.suspendingExisting()");
            assertThatThrownBy(() -> program.transaction(() -> fenced(dataSource, work)))
                    .hasMessageContainingAll("second data source", "QuarkusTransaction.suspendingExisting()");
        }
        assertThat(takeInvoices(dataSource)).isEmpty();
    }

    @Test
    void secondDataSourceIsIndependentOfTheWorkOutsideItsTransaction() throws SQLException {
        assertThatThrownBy(() -> fenced(dataSource, connection -> {
                    insert(connection, "undone");
                    QuarkusTransaction.suspendingExisting().call(() -> insert(second, "autocommit"));
                    QuarkusTransaction.requiringNew().call(() -> insert(second, "transaction"));
                    QuarkusTransaction.suspendingExisting().call(() -> fenced(second, it -> insert(it, "fenced")));
                    throw new SQLException("bad item");
                }))
                .hasMessage("bad item");
        assertThat(takeInvoices(dataSource)).containsExactlyInAnyOrder("autocommit", "transaction", "fenced");
    }

    @Test
    void errorForAnOlderConnectionNamesTheRemedy() throws SQLException {
        try (var older = dataSource.getConnection()) {
            assertThatThrownBy(() -> fenced(dataSource, connection -> query(older, "SELECT 1")))
                    .hasMessageContaining("acquired before it began");
        }
    }

    @Test
    void closingAnOlderConnectionDoesNotBypassTheFence() throws SQLException {
        var older = dataSource.getConnection();
        assertThatThrownBy(() -> fenced(dataSource, connection -> {
                    older.close();
                    return insert(connection, "item") + query(connection, SUPERSEDE_TERM + " RETURNING term");
                }))
                .hasMessageContaining("acquired before it began");
        assertThat(takeInvoices(dataSource)).isEmpty();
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
