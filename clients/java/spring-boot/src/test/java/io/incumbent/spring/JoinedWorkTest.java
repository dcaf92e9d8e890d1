package io.incumbent.spring;

import static io.incumbent.client.testing.RealInstance.SUPERSEDE_TERM;
import static io.incumbent.client.testing.RealInstance.takeInvoices;
import static io.incumbent.client.testing.Sql.insert;
import static io.incumbent.client.testing.Sql.query;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.incumbent.client.SqlWork;
import io.incumbent.client.StaleTermException;
import io.incumbent.client.testing.ClientLog;
import io.incumbent.client.testing.RealInstance;
import io.incumbent.spring.ReleasedProgramsTest.Program;
import jakarta.persistence.EntityManager;
import jakarta.persistence.EntityManagerFactory;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.jdbc.datasource.DelegatingDataSource;
import org.springframework.jdbc.datasource.LazyConnectionDataSourceProxy;
import org.springframework.orm.jpa.SharedEntityManagerCreator;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.support.TransactionTemplate;

@Timeout(300)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class JoinedWorkTest {

    private final ConfigurableApplicationContext context = TestApplication.start(Program.class);
    private final Program program = context.getBean(Program.class);
    private final DataSource dataSource = context.getBean(DataSource.class);
    private final EntityManager entities =
            SharedEntityManagerCreator.createSharedEntityManager(context.getBean(EntityManagerFactory.class));

    @BeforeEach
    void resetTable() throws SQLException {
        RealInstance.createInvoices(dataSource);
        takeInvoices(dataSource);
    }

    @AfterAll
    void close() {
        context.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {"persist", "update", "collection", "remove", "flush", "load and update"})
    void failedWorkThatChangedEntitiesRollsEverythingBack(String change) throws SQLException {
        insert(dataSource, "first");
        insert(dataSource, "second");
        assertThatThrownBy(() -> program.transaction(() -> {
                    var invoice = entities.find(Invoice.class, "first");
                    invoice.amount = 1;
                    fenced(dataSource, connection -> insert(connection, "earlier item"));
                    return catchThrowable(() -> fenced(dataSource, connection -> {
                        switch (change) {
                            case "persist" -> entities.persist(new Invoice());
                            case "update" -> invoice.amount = 2;
                            case "collection" -> invoice.tags.add("paid");
                            case "remove" -> entities.remove(invoice);
                            case "flush" -> entities.flush();
                            default -> entities.find(Invoice.class, "second").amount = 2;
                        }
                        throw new SQLException("bad item");
                    }));
                }))
                .hasStackTraceContaining("RollbackException");
        assertThat(takeInvoices(dataSource)).containsExactlyInAnyOrder("first", "second");
    }

    @Test
    void uncaughtFailureRollsBackTheCallersWrites() throws SQLException {
        assertThatThrownBy(() -> program.transaction(() -> {
                    entities.persist(new Invoice());
                    return fenced(dataSource, connection -> query(connection, "SELECT 1 / 0"));
                }))
                .isInstanceOf(SQLException.class);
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

    private <T> T fenced(DataSource source, SqlWork<T> work) throws SQLException {
        return RealInstance.awaitTerm(program::term).fenced(source, "public", work);
    }
}
