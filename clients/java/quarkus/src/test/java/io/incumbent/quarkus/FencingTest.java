package io.incumbent.quarkus;

import static io.incumbent.client.testing.RealInstance.SUPERSEDE_TERM;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.incumbent.client.Session;
import io.incumbent.client.StaleTermException;
import io.incumbent.client.testing.RealInstance;
import io.incumbent.scenarios.Invoice;
import io.quarkus.narayana.jta.QuarkusTransaction;
import io.quarkus.test.junit.QuarkusTest;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import jakarta.persistence.EntityManager;
import jakarta.transaction.Transactional;
import java.sql.SQLException;
import java.util.concurrent.Callable;
import javax.sql.DataSource;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@QuarkusTest
@Timeout(300)
class FencingTest {

    interface Work extends Callable<Integer> {
        @Override
        Integer call() throws SQLException;
    }

    /** A way to run work in a fenced transaction. */
    interface Form {
        int run(Work work) throws Exception;
    }

    @ApplicationScoped
    @LeaderOnly(fenced = true)
    static class Billing {
        @Transactional
        Integer inTransaction(Callable<Integer> work) throws Exception {
            return work.call();
        }

        Integer call(Callable<Integer> work) throws Exception {
            return work.call();
        }
    }

    @Inject
    Billing billing;

    @Inject
    Session session;

    @Inject
    DataSource dataSource;

    @Inject
    EntityManager entities;

    @BeforeEach
    void createTable() throws SQLException {
        RealInstance.awaitTerm(session);
        RealInstance.createInvoices(dataSource);
    }

    @Test
    void fencesTheMethodsOwnTransaction() throws Exception {
        assertFenced(billing::inTransaction);
    }

    @Test
    void fencesATransactionThatTheMethodBegins() throws Exception {
        assertFenced(work ->
                billing.inTransaction(() -> QuarkusTransaction.requiringNew().call(work)));
    }

    @Test
    void fencesTheCallersTransaction() throws Exception {
        assertFenced(work -> QuarkusTransaction.requiringNew().call(() -> billing.call(work)));
    }

    @Test
    void termBeginsATransaction() throws Exception {
        assertFenced(this::fencedByTerm);
    }

    @Test
    void termJoinsATransactionAndCoversItsLaterWrites() throws Exception {
        assertFenced(work -> QuarkusTransaction.requiringNew().call(() -> fencedByTerm(() -> 0) + work.call()));
    }

    @Test
    void termCoversATransactionThatItsWorkBegins() throws Exception {
        assertFenced(
                work -> fencedByTerm(() -> QuarkusTransaction.requiringNew().call(work)));
    }

    @Test
    void workCanRollBackToASavepoint() throws Exception {
        assertFenced(work -> session.currentTerm().orElseThrow().fenced(dataSource, connection -> {
            var savepoint = connection.setSavepoint();
            update("INSERT INTO invoice VALUES ('undone')");
            connection.rollback(savepoint);
            return work.call();
        }));
    }

    @Test
    void termThatHasEndedCommitsNothing() throws SQLException {
        var stale = RealInstance.replaceTerm(session);
        assertThatThrownBy(() -> stale.fenced(dataSource, connection -> write()))
                .isInstanceOf(StaleTermException.class);
        assertThat(RealInstance.takeInvoices(dataSource)).isEmpty();
    }

    private void assertFenced(Form form) throws Exception {
        assertThat(form.run(this::write)).isOne();
        assertThat(RealInstance.takeInvoices(dataSource)).containsExactlyInAnyOrder("jdbc", "jpa");

        assertThatThrownBy(() -> form.run(() -> write() + update(SUPERSEDE_TERM)))
                .hasStackTraceContaining("StaleTermException");
        assertThat(RealInstance.takeInvoices(dataSource)).isEmpty();
    }

    private int fencedByTerm(Work work) throws SQLException {
        return session.currentTerm().orElseThrow().fenced(dataSource, connection -> work.call());
    }

    private int write() throws SQLException {
        entities.persist(new Invoice());
        return update("INSERT INTO invoice VALUES ('jdbc')");
    }

    private int update(String sql) throws SQLException {
        try (var connection = dataSource.getConnection();
                var statement = connection.createStatement()) {
            return statement.executeUpdate(sql);
        }
    }
}
