package io.incumbent.spring;

import static io.incumbent.client.testing.RealInstance.SUPERSEDE_TERM;
import static io.incumbent.client.testing.RealInstance.takeInvoices;
import static io.incumbent.client.testing.Sql.insert;
import static io.incumbent.client.testing.Sql.query;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.incumbent.client.FenceException;
import io.incumbent.client.SqlWork;
import io.incumbent.client.StaleTermException;
import io.incumbent.client.testing.ClientLog;
import io.incumbent.client.testing.RealInstance;
import io.incumbent.scenarios.JoinedWorkScenarios;
import io.incumbent.spring.ReleasedProgramsTest.Program;
import jakarta.persistence.EntityManager;
import jakarta.persistence.EntityManagerFactory;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.jdbc.datasource.DelegatingDataSource;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.datasource.LazyConnectionDataSourceProxy;
import org.springframework.orm.jpa.SharedEntityManagerCreator;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.UnexpectedRollbackException;
import org.springframework.transaction.event.TransactionalEventListener;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

@Timeout(300)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class JoinedWorkTest extends JoinedWorkScenarios {

    static class Payments {
        @TransactionalEventListener
        void pay(Payment payment) {
            payment.action().run();
        }
    }

    private static final class DeferredWrites implements TransactionSynchronization {
        private final List<Runnable> writes = new ArrayList<>();

        @Override
        public void beforeCommit(boolean readOnly) {
            writes.forEach(Runnable::run);
        }
    }

    private final ConfigurableApplicationContext context = TestApplication.start(Program.class, Payments.class);
    private final Program program = context.getBean(Program.class);
    private final DataSource dataSource = context.getBean(DataSource.class);
    private final EntityManager entities =
            SharedEntityManagerCreator.createSharedEntityManager(context.getBean(EntityManagerFactory.class));

    @AfterAll
    void close() {
        context.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {"JPA", "JDBC", "not a bean"})
    void everyManagerReportsWhyItCannotCommit(String kind) throws SQLException {
        var paid = new AtomicBoolean();
        assertThatThrownBy(() -> template(kind).execute(status -> {
                    new JdbcTemplate(dataSource).update("INSERT INTO invoice VALUES ('earlier')");
                    return failAfter(connection -> pay(paid));
                }))
                .isInstanceOf(kind.equals("not a bean") ? FenceException.class : UnexpectedRollbackException.class)
                .hasMessageContaining(ADVICE);
        assertThat(takeInvoices(dataSource)).isEmpty();
        assertThat(paid).isFalse();
    }

    @ParameterizedTest
    @ValueSource(strings = {"JPA", "JDBC", "not a bean"})
    void workThatFailsDuringTheCommitStillPreventsIt(String kind) throws SQLException {
        var paid = new AtomicBoolean();
        assertThatThrownBy(() -> template(kind).executeWithoutResult(status -> {
                    new JdbcTemplate(dataSource).update("INSERT INTO invoice VALUES ('earlier')");
                    deferredWrites()
                            .add(() -> assertThat(failAfter(connection -> pay(paid)))
                                    .isNotNull());
                }))
                .isInstanceOf(UnexpectedRollbackException.class);
        assertThat(takeInvoices(dataSource)).isEmpty();
        assertThat(paid).isFalse();
    }

    @Test
    void workThatRollsItselfBackLeavesNoEventBehind() {
        var paid = new AtomicBoolean();
        assertThatThrownBy(() -> transaction(() -> fenced(connection -> {
                    pay(paid);
                    connection.rollback();
                    return 0;
                })))
                .hasMessageContaining(ADVICE);
        assertThat(paid).isFalse();
    }

    @Test
    void failureWithinATransactionOnASecondDataSourceFailsBoth() throws Exception {
        var second = new DriverManagerDataSource(RealInstance.shared().jdbcUrl());
        SqlWork<Integer> write = connection -> new JdbcTemplate(second).update("INSERT INTO invoice VALUES ('second')");
        var inner = new TransactionTemplate(new DataSourceTransactionManager(second));
        assertThatThrownBy(() -> transaction(() -> inner.execute(status -> failAfter(write))))
                .hasMessageContaining(ADVICE);
        assertThat(takeInvoices(dataSource)).isEmpty();
    }

    @Test
    void commitIsFencedAfterTheEarlyCheck() throws SQLException {
        Runnable work = () -> {
            assertThat(catchThrowable(() -> fenced(dataSource, connection -> insert(connection, "item"))))
                    .isNull();
            new JdbcTemplate(dataSource).update(SUPERSEDE_TERM);
        };
        for (var manager : List.of(
                context.getBean(PlatformTransactionManager.class), new DataSourceTransactionManager(dataSource))) {
            assertThatThrownBy(() -> new TransactionTemplate(manager).executeWithoutResult(status -> work.run()))
                    .hasCauseInstanceOf(StaleTermException.class);
        }
        assertThat(takeInvoices(dataSource)).isEmpty();
    }

    @Test
    void earlyCheckLeavesNoLockAndNoTimeLimit() throws Exception {
        var jdbc = new JdbcTemplate(dataSource);
        program.transaction(() -> {
            fenced(dataSource, connection -> insert(connection, "item"));
            assertThat(jdbc.queryForList(
                            "SELECT 1 FROM pg_locks WHERE locktype = 'advisory' AND pid = pg_backend_pid()"))
                    .isEmpty();
            assertThat(jdbc.queryForList(
                            "SELECT name FROM pg_settings WHERE name LIKE '%timeout' AND setting <> reset_val"))
                    .isEmpty();
            return 0;
        });
        assertThat(takeInvoices(dataSource)).containsExactly("item");
    }

    /** PostgreSQL does not expose its timers, so the transaction has to outlast the limit. */
    @Test
    void earlyCheckKeepsTheCallersTransactionTimeout() throws SQLException {
        var jdbc = new JdbcTemplate(dataSource);
        RealInstance.awaitTerm(program::term);
        var failure = new AtomicReference<Throwable>();
        long start = System.nanoTime();
        assertThatThrownBy(() -> program.transaction(() -> {
                    jdbc.execute("SET LOCAL transaction_timeout = '2500ms'");
                    return failure.getAndSet(catchThrowable(() -> {
                        fenced(dataSource, connection -> 0);
                        jdbc.execute("SELECT pg_sleep(60)");
                    }));
                }))
                .isInstanceOf(RuntimeException.class);
        assertThat(failure.get()).hasStackTraceContaining("transaction timeout");
        assertThat(Duration.ofNanos(System.nanoTime() - start)).isGreaterThan(Duration.ofMillis(2500));
    }

    @Test
    void fencesJdbcTemplatesOnBothSidesOfAWrapper() throws SQLException {
        var wrapper = new DelegatingDataSource(new LazyConnectionDataSourceProxy(dataSource));
        assertThatThrownBy(() -> fenced(wrapper, connection -> {
                    new JdbcTemplate(dataSource).update("INSERT INTO invoice VALUES ('inner')");
                    new JdbcTemplate(wrapper).update("INSERT INTO invoice VALUES ('outer')");
                    return query(connection, SUPERSEDE_TERM + " RETURNING term");
                }))
                .isInstanceOf(StaleTermException.class);
        assertThat(takeInvoices(dataSource)).isEmpty();
    }

    @Test
    void warnsOnceAboutAnUnknownWrapper() throws SQLException {
        var wrapper = new DelegatingDataSource(dataSource) {};
        try (var log = new ClientLog()) {
            fenced(wrapper, connection -> 0);
            fenced(wrapper, connection -> 0);
            assertThat(log.matching("WARNING Term.fenced was called with")).hasSize(1);
        }
    }

    private TransactionTemplate template(String kind) {
        return new TransactionTemplate(
                switch (kind) {
                    case "JPA" -> context.getBean(PlatformTransactionManager.class);
                    case "JDBC" ->
                        TrackedManager.track(new DataSourceTransactionManager(dataSource))
                                .delegate();
                    default -> new DataSourceTransactionManager(dataSource);
                });
    }

    @Override
    public void programmaticTransaction(Runnable work) {
        template("JPA").executeWithoutResult(status -> work.run());
    }

    @Override
    public void publish(Payment payment) {
        context.publishEvent(payment);
    }

    private static List<Runnable> deferredWrites() {
        for (var callback : TransactionSynchronizationManager.getSynchronizations()) {
            if (callback instanceof DeferredWrites attached) {
                return attached.writes;
            }
        }
        var deferred = new DeferredWrites();
        TransactionSynchronizationManager.registerSynchronization(deferred);
        return deferred.writes;
    }

    @Override
    public DataSource dataSource() {
        return dataSource;
    }

    @Override
    public EntityManager entities() {
        return entities;
    }

    @Override
    public <T> T transaction(Callable<T> work) throws Exception {
        return program.transaction(work);
    }

    @Override
    public <T> T fenced(SqlWork<T> work) throws SQLException {
        return fenced(dataSource, work);
    }

    private <T> T fenced(DataSource source, SqlWork<T> work) throws SQLException {
        return program.term()
                .orElseGet(() -> RealInstance.awaitTerm(program::term))
                .fenced(source, "public", work);
    }
}
