package io.incumbent.quarkus;

import static io.incumbent.client.testing.RealInstance.takeInvoices;
import static io.incumbent.client.testing.Sql.insert;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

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
import jakarta.transaction.Synchronization;
import jakarta.transaction.TransactionScoped;
import jakarta.transaction.TransactionSynchronizationRegistry;
import java.lang.reflect.Proxy;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicBoolean;
import javax.sql.DataSource;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@QuarkusTest
@Timeout(300)
class JoinedWorkTest extends JoinedWorkScenarios {

    @Singleton
    static class Payments {
        void pay(@Observes(during = TransactionPhase.AFTER_SUCCESS) Payment payment) {
            payment.action().run();
        }
    }

    @TransactionScoped
    static class Outbox {
        private int size;

        int add() {
            return ++size;
        }
    }

    private record DeferredWrites(List<Runnable> writes) implements Synchronization {
        @Override
        public void beforeCompletion() {
            writes.forEach(Runnable::run);
        }

        @Override
        public void afterCompletion(int status) {}
    }

    @Inject
    Program program;

    @Inject
    DataSource dataSource;

    @Inject
    @io.quarkus.agroal.DataSource("second")
    DataSource second;

    @Inject
    EntityManager entities;

    @Inject
    Event<Payment> payments;

    @Inject
    TransactionSynchronizationRegistry registry;

    @Inject
    Outbox outbox;

    @ParameterizedTest
    @ValueSource(strings = {"interposed callback", "scoped bean", "own session", "second transaction"})
    void earlierParticipantThatCannotBeInspectedPreventsRecovery(String participant) throws SQLException {
        assertThatThrownBy(() -> transaction(() -> {
                    fenced(connection -> {
                        switch (participant) {
                            case "interposed callback" ->
                                registry.registerInterposedSynchronization(new DeferredWrites(List.of()));
                            case "scoped bean" -> outbox.add();
                            case "own session" ->
                                entities.getEntityManagerFactory()
                                        .createEntityManager()
                                        .close();
                            default ->
                                assertThat(catchThrowable(() -> transaction(() -> insert(second, "b"))))
                                        .isNull();
                        }
                        return insert(connection, "a");
                    });
                    return failAfter(connection -> 0);
                }))
                .hasMessageContaining(ADVICE);
        assertThat(takeInvoices(dataSource)).isEmpty();
    }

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
    void workCanUseASecondDataSource() throws Exception {
        program.transaction(() -> fenced(dataSource, connection -> insert(connection, "a") + insert(second, "b")));
        assertThat(takeInvoices(dataSource)).containsExactlyInAnyOrder("a", "b");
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
    public List<Runnable> deferredWrites() {
        if (registry.getResource(DeferredWrites.class) instanceof DeferredWrites attached) {
            return attached.writes();
        }
        var deferred = new DeferredWrites(new ArrayList<>());
        registry.putResource(DeferredWrites.class, deferred);
        registry.registerInterposedSynchronization(deferred);
        return deferred.writes();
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
