package io.incumbent.quarkus;

import static org.assertj.core.api.Assertions.assertThat;

import io.incumbent.client.SqlWork;
import io.incumbent.client.testing.ClientLog;
import io.incumbent.client.testing.RealInstance;
import io.incumbent.quarkus.ReleasedProgramsTest.Program;
import io.incumbent.scenarios.JoinedWorkScenarios;
import io.quarkus.narayana.jta.QuarkusTransaction;
import io.quarkus.test.junit.QuarkusTest;
import jakarta.enterprise.event.Event;
import jakarta.enterprise.event.Observes;
import jakarta.enterprise.event.TransactionPhase;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;
import jakarta.persistence.EntityManager;
import java.lang.reflect.Proxy;
import java.sql.SQLException;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicBoolean;
import javax.sql.DataSource;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@QuarkusTest
@Timeout(300)
class JoinedWorkTest extends JoinedWorkScenarios {

    @Singleton
    static class Payments {
        void pay(@Observes(during = TransactionPhase.AFTER_SUCCESS) Payment payment) {
            payment.action().run();
        }
    }

    @Inject
    Program program;

    @Inject
    DataSource dataSource;

    @Inject
    EntityManager entities;

    @Inject
    Event<Payment> payments;

    @Test
    void applicationCanRollBackWithoutAnException() throws Exception {
        var paid = new AtomicBoolean();
        transaction(() -> {
            var failure = failAfter(connection -> pay(paid));
            QuarkusTransaction.setRollbackOnly();
            return failure;
        });
        assertThat(paid).isFalse();
    }

    @Test
    void warnsAboutAWrapperThatHidesItsPool() throws SQLException {
        var wrapper = (DataSource) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {DataSource.class}, (proxy, method, arguments) -> {
                    if (method.getName().equals("getConnection")) {
                        return dataSource.getConnection();
                    }
                    throw new UnsupportedOperationException();
                });
        try (var log = new ClientLog()) {
            fenced(wrapper, connection -> 0);
            assertThat(log.matching("Term.fenced was called with")).hasSize(1);
        }
    }

    @Override
    public void programmaticTransaction(Runnable work) {
        QuarkusTransaction.requiringNew().run(work);
    }

    @Override
    public void publish(Payment payment) {
        payments.fire(payment);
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
