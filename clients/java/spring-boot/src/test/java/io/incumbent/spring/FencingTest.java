package io.incumbent.spring;

import static io.incumbent.client.testing.RealInstance.SUPERSEDE_TERM;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.incumbent.client.FenceException;
import io.incumbent.client.LeaderGate.Task;
import io.incumbent.client.Session;
import io.incumbent.client.SqlWork;
import io.incumbent.client.StaleTermException;
import io.incumbent.client.Term;
import io.incumbent.client.TestTerm;
import io.incumbent.client.testing.ClientLog;
import io.incumbent.client.testing.RealInstance;
import io.incumbent.scenarios.Invoice;
import jakarta.persistence.EntityManager;
import jakarta.persistence.EntityManagerFactory;
import java.sql.SQLException;
import java.util.concurrent.atomic.AtomicInteger;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.datasource.LazyConnectionDataSourceProxy;
import org.springframework.orm.jpa.SharedEntityManagerCreator;
import org.springframework.transaction.annotation.Propagation;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

@Timeout(300)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class FencingTest {

    static class Billing {
        @Transactional
        @LeaderOnly(fenced = true)
        <T> T fencedTransaction(Task<T, SQLException> work) throws SQLException {
            return work.run();
        }

        @LeaderOnly(fenced = true)
        <T> T fenced(Task<T, SQLException> work) throws SQLException {
            return work.run();
        }

        @LeaderOnly(fenced = true)
        void withoutTransaction() {}

        @LeaderOnly(fenced = true)
        @Transactional(readOnly = true)
        void onlyReads() {}

        @Transactional(readOnly = true)
        <T> T readOnly(Task<T, SQLException> work) throws SQLException {
            return work.run();
        }

        @Transactional(propagation = Propagation.REQUIRES_NEW)
        <T> T transaction(Task<T, SQLException> work) throws SQLException {
            return work.run();
        }
    }

    enum Form {
        ANNOTATED_TRANSACTION,
        INNER_TRANSACTION,
        SECOND_TRANSACTION,
        CALLERS_TRANSACTION,
        AFTER_COMMIT,
        TERM_ALONE,
        TERM_ON_LAZY_PROXY,
        TERM_IN_TRANSACTION,
        TRANSACTION_IN_TERM
    }

    private final ConfigurableApplicationContext context = TestApplication.start(Billing.class);
    private final Session session = context.getBean(Session.class);
    private final Billing billing = context.getBean(Billing.class);
    private final DataSource dataSource = context.getBean(DataSource.class);
    private final JdbcTemplate jdbc = new JdbcTemplate(dataSource);
    private final EntityManager entities =
            SharedEntityManagerCreator.createSharedEntityManager(context.getBean(EntityManagerFactory.class));
    private final Term stale = RealInstance.replaceTerm(session);
    private final Term current = RealInstance.awaitTerm(session);

    @BeforeAll
    void createTable() throws SQLException {
        RealInstance.createInvoices(dataSource);
    }

    @AfterEach
    void nothingElseWasCommitted() throws SQLException {
        assertThat(RealInstance.takeInvoices(dataSource)).isEmpty();
        assertThat(TrackedManager.openTransactions()).isEmpty();
    }

    @AfterAll
    void close() {
        context.close();
    }

    @EnumSource
    @ParameterizedTest
    void currentTermCommitsAfterTheFlush(Form form) throws SQLException {
        assertThat(run(form, this::write)).isOne();
        assertThat(RealInstance.takeInvoices(dataSource)).containsExactlyInAnyOrder("jdbc", "jpa");
    }

    @EnumSource
    @ParameterizedTest
    void termThatEndsDuringTheWorkRollsEverythingBack(Form form) {
        assertThatThrownBy(() -> run(form, () -> write() + jdbc.update(SUPERSEDE_TERM)))
                .isInstanceOf(
                        form == Form.TERM_ALONE || form == Form.TERM_ON_LAZY_PROXY
                                ? StaleTermException.class
                                : FenceException.class)
                .hasMessageContaining("is not current");
    }

    @Test
    void staleTermAlsoRollsBackTheWritesOutsideItsWork() {
        assertThatThrownBy(() -> billing.transaction(() -> write() + stale.fenced(dataSource, connection -> 0)))
                .hasCauseInstanceOf(StaleTermException.class);
    }

    @Test
    void staleTermOnAnotherDataSourceRollsBackBothTransactions() {
        var other = new DriverManagerDataSource(RealInstance.shared().jdbcUrl());
        SqlWork<Integer> work =
                connection -> write() + new JdbcTemplate(other).update("INSERT INTO invoice VALUES ('other')");
        assertThatThrownBy(() -> billing.transaction(() -> stale.fenced(other, work)))
                .hasCauseInstanceOf(StaleTermException.class);
    }

    @Test
    void joinsTheTransactionOfAManagerThatIsNotABean() {
        var template = new TransactionTemplate(new DataSourceTransactionManager(dataSource));
        assertThatThrownBy(() -> template.executeWithoutResult(status -> {
                    jdbc.update("INSERT INTO invoice VALUES ('outer')");
                    assertThatThrownBy(() -> stale.fenced(dataSource, connection -> 0))
                            .isInstanceOf(StaleTermException.class);
                }))
                .hasMessageContaining("rollback-only");
    }

    @Test
    void doesNotJoinATransactionThatHasCommitted() {
        assertThatThrownBy(() -> afterCommit(() -> stale.fenced(dataSource, connection -> write())))
                .hasCauseInstanceOf(StaleTermException.class);
    }

    @Test
    void doesNotJoinAReadOnlyTransaction() throws SQLException {
        billing.readOnly(() -> current.fenced(dataSource, connection -> write()));
        assertThat(RealInstance.takeInvoices(dataSource)).hasSize(2);
    }

    @Test
    void explicitSchemaWins() {
        assertThatThrownBy(() -> current.fenced(dataSource, "elsewhere", connection -> write()))
                .hasMessageContaining("no incumbent_fence in the schema elsewhere");
    }

    @Test
    void testTermCommitsWithoutAFence() throws SQLException {
        try (var test = TestTerm.open(1000)) {
            billing.fencedTransaction(() -> test.term().fenced(dataSource, connection -> write()));
        }
        assertThat(RealInstance.takeInvoices(dataSource)).hasSize(2);
    }

    @Test
    void warnsIfAFencedMethodHasNoReadWriteTransaction() {
        try (var log = new ClientLog()) {
            billing.withoutTransaction();
            assertThat(log.matching("withoutTransaction has fenced = true")).hasSize(1);
            billing.onlyReads();
            assertThat(log.matching("onlyReads has fenced = true")).hasSize(1);
        }
    }

    private int run(Form form, Task<Integer, SQLException> work) throws SQLException {
        return switch (form) {
            case ANNOTATED_TRANSACTION -> billing.fencedTransaction(work);
            case INNER_TRANSACTION -> billing.fenced(() -> billing.transaction(work));
            case SECOND_TRANSACTION -> billing.fencedTransaction(() -> billing.transaction(work));
            case CALLERS_TRANSACTION -> billing.transaction(() -> billing.fenced(work));
            case AFTER_COMMIT -> afterCommit(() -> billing.fencedTransaction(work));
            case TERM_ON_LAZY_PROXY ->
                current.fenced(new LazyConnectionDataSourceProxy(dataSource), connection -> work.run());
            case TRANSACTION_IN_TERM -> current.fenced(dataSource, connection -> billing.transaction(work));
            case TERM_ALONE -> current.fenced(dataSource, connection -> work.run());
            case TERM_IN_TRANSACTION -> billing.transaction(() -> current.fenced(dataSource, connection -> work.run()));
        };
    }

    private int afterCommit(Task<Integer, SQLException> work) throws SQLException {
        var result = new AtomicInteger();
        billing.transaction(() -> {
            TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
                @Override
                public void afterCommit() {
                    try {
                        result.set(work.run());
                    } catch (SQLException e) {
                        throw new IllegalStateException(e);
                    }
                }
            });
            return 0;
        });
        return result.get();
    }

    private int write() {
        entities.persist(new Invoice());
        return jdbc.update("INSERT INTO invoice VALUES ('jdbc')");
    }
}
