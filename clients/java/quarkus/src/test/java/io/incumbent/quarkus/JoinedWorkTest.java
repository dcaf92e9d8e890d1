package io.incumbent.quarkus;

import static io.incumbent.client.testing.RealInstance.SUPERSEDE_TERM;
import static io.incumbent.client.testing.RealInstance.takeInvoices;
import static io.incumbent.client.testing.Sql.insert;
import static io.incumbent.client.testing.Sql.query;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.incumbent.client.SqlWork;
import io.incumbent.client.testing.ClientLog;
import io.incumbent.client.testing.RealInstance;
import io.incumbent.quarkus.ReleasedProgramsTest.Program;
import io.quarkus.narayana.jta.QuarkusTransaction;
import io.quarkus.test.junit.QuarkusTest;
import jakarta.inject.Inject;
import jakarta.persistence.EntityManager;
import java.lang.reflect.Proxy;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import javax.sql.DataSource;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@QuarkusTest
@Timeout(300)
class JoinedWorkTest {

    @Inject
    Program program;

    @Inject
    DataSource dataSource;

    @Inject
    @io.quarkus.agroal.DataSource("second")
    DataSource second;

    @Inject
    EntityManager entities;

    @BeforeEach
    void resetTable() throws SQLException {
        RealInstance.createInvoices(dataSource);
        takeInvoices(dataSource);
    }

    @Test
    void staleTermThrowsBeforeThePayment() throws SQLException {
        var paid = new AtomicBoolean();
        assertThatThrownBy(() -> program.transaction(() -> {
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
    void failedItemDoesNotDiscardTheOthers() throws Exception {
        var failures = program.transaction(() -> {
            var states = new ArrayList<String>();
            for (var item : List.of("a", "a", "b")) {
                try {
                    program.transaction(() -> fenced(dataSource, connection -> insert(connection, item)));
                } catch (SQLException e) {
                    states.add(e.getSQLState());
                }
            }
            return states;
        });
        assertThat(failures).containsExactly("23505");
        assertThat(takeInvoices(dataSource)).containsExactlyInAnyOrder("a", "b");
    }

    @Test
    void failedItemNeitherFlushesNorDiscardsTheCallersEntities() throws Exception {
        insert(dataSource, "loaded");
        insert(dataSource, "pending");
        program.transaction(() -> {
            entities.persist(new Invoice());
            var pending = entities.find(Invoice.class, "pending");
            pending.amount = -1; // A flush would violate a constraint.
            pending.tags.add("urgent");
            assertThatThrownBy(() -> fenced(dataSource, connection -> {
                        insert(connection, "undone");
                        assertThat(entities.find(Invoice.class, "loaded").tags).isEmpty();
                        throw new IllegalStateException("bad item");
                    }))
                    .hasMessage("bad item")
                    .hasNoSuppressedExceptions();
            pending.amount = 1;
            return 0;
        });
        assertThat(takeInvoices(dataSource)).containsExactlyInAnyOrder("loaded", "pending", "jpa");
    }

    @ParameterizedTest
    @ValueSource(strings = {"persist", "update", "collection", "remove", "flush", "load and update"})
    void failedWorkThatChangedEntitiesRollsEverythingBack(String change) throws SQLException {
        insert(dataSource, "first");
        insert(dataSource, "second");
        assertThatThrownBy(() -> QuarkusTransaction.requiringNew().call(() -> {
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

    private <T> T fenced(DataSource source, SqlWork<T> work) throws SQLException {
        return RealInstance.awaitTerm(program::term).fenced(source, "public", work);
    }
}
