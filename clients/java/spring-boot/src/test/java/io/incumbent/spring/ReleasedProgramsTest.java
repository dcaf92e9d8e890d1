package io.incumbent.spring;

import static io.incumbent.client.testing.RealInstance.takeInvoices;
import static io.incumbent.client.testing.Sql.insert;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.incumbent.client.SqlWork;
import io.incumbent.client.Term;
import io.incumbent.client.testing.RealInstance;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicInteger;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.scheduling.TaskScheduler;
import org.springframework.transaction.annotation.Transactional;

/** Tests common ways in which applications combine the client with the framework. */
@Timeout(300)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ReleasedProgramsTest {

    private static final ThreadLocal<Runnable> TENANT = new ThreadLocal<>();

    static class Program {
        @LeaderOnly
        Optional<Term> term() {
            return Optional.of(Term.current());
        }

        @Transactional
        <T> T transaction(Callable<T> work) throws Exception {
            return work.call();
        }

        @LeaderOnly
        void runForTenant() {
            TENANT.get().run();
        }
    }

    private final ConfigurableApplicationContext context = TestApplication.start(Program.class);
    private final Program program = context.getBean(Program.class);
    private final DataSource dataSource = context.getBean(DataSource.class);

    @BeforeEach
    void resetTable() throws SQLException {
        RealInstance.createInvoices(dataSource);
        takeInvoices(dataSource);
    }

    @AfterAll
    void close() {
        context.close();
    }

    @Test
    void tasksThatShareAMethodAllRun() {
        RealInstance.awaitTerm(program::term);
        var running = new AtomicInteger();
        var returned = new AtomicInteger();
        Runnable awaitAll =
                () -> await().atMost(RealInstance.TIMEOUT).until(() -> running.get() == 3 || returned.get() > 0);
        for (int tenant = 0; tenant < 3; tenant++) {
            Runnable task = () -> {
                TENANT.set(() -> {
                    running.incrementAndGet();
                    awaitAll.run();
                });
                program.runForTenant();
                returned.incrementAndGet();
            };
            var _ = context.getBean(TaskScheduler.class).schedule(task, Instant.now());
        }
        await().atMost(RealInstance.TIMEOUT).until(() -> returned.get() == 3);
        assertThat(running).hasValue(3);
    }

    @Test
    void workCanSetTheIsolationLevelThatTheTransactionHas() throws Exception {
        program.transaction(() -> {
            fenced(dataSource, connection -> insert(connection, "first"));
            return fenced(dataSource, connection -> {
                connection.setTransactionIsolation(Connection.TRANSACTION_READ_COMMITTED);
                return insert(connection, "second");
            });
        });
        assertThat(takeInvoices(dataSource)).containsExactlyInAnyOrder("first", "second");
    }

    @Test
    void workDoesNotInheritAnIsolationLevelThatSpringDoesNotKnow() throws Exception {
        program.transaction(() -> {
            new JdbcTemplate(dataSource).execute("SET TRANSACTION ISOLATION LEVEL REPEATABLE READ");
            return fenced(dataSource, connection -> insert(connection, "item"));
        });
        assertThat(takeInvoices(dataSource)).containsExactly("item");
    }

    private <T> T fenced(DataSource source, SqlWork<T> work) throws SQLException {
        return RealInstance.awaitTerm(program::term).fenced(source, "public", work);
    }
}
