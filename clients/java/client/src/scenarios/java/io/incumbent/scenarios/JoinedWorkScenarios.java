package io.incumbent.scenarios;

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
import io.incumbent.client.testing.RealInstance;
import java.sql.SQLException;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** How fenced work behaves within a surrounding transaction. Both framework modules run these tests. */
public abstract class JoinedWorkScenarios implements Framework {

    protected static final String ADVICE = "one transaction per item";

    @BeforeEach
    public void resetTable() throws SQLException {
        RealInstance.createInvoices(dataSource());
        takeInvoices(dataSource());
    }

    /** Each item debits an account by SQL, and credits an entity that no framework knows until it is saved. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    public void caughtFailureDoesNotChangeTheTotalOfTheBalances(boolean programmatic) throws SQLException {
        fenced(connection -> query(connection, "INSERT INTO invoice SELECT generate_series(1, 5), 100 RETURNING id"));
        Runnable batch = () -> {
            var credited = new Invoice();
            for (var item : List.of("1", "2", "3", "4", "5")) {
                var _ = catchThrowable(() -> fenced(connection -> {
                    query(connection, "UPDATE invoice SET amount = amount - 10 WHERE id = '" + item + "' RETURNING id");
                    credited.amount += 10;
                    if (item.equals("3")) {
                        throw new IllegalStateException("bad item");
                    }
                    return item;
                }));
            }
            entities().persist(credited);
        };
        var failure = catchThrowable(() -> {
            if (programmatic) {
                programmaticTransaction(batch);
            } else {
                transaction(Executors.callable(batch));
            }
        });
        String total = fenced(connection -> query(connection, "SELECT sum(amount) FROM invoice"));
        assertThat(total).isEqualTo("500");
        assertThat(failure).hasStackTraceContaining(ADVICE).hasStackTraceContaining("bad item");
    }

    @Test
    public void staleTermThrowsBeforeThePayment() throws SQLException {
        var paid = new AtomicBoolean();
        assertThatThrownBy(() -> transaction(() -> {
                    fenced(connection ->
                            insert(connection, "payment") + query(connection, SUPERSEDE_TERM + " RETURNING term"));
                    return paid.getAndSet(true);
                }))
                .hasStackTraceContaining("StaleTermException");
        assertThat(paid).isFalse();
        assertThat(takeInvoices(dataSource())).isEmpty();
    }

    @Test
    public void caughtStaleTermFailsTheLaterItemsAndTheCommit() throws SQLException {
        assertThatThrownBy(() -> transaction(() -> {
                    assertThatThrownBy(
                                    () -> fenced(connection -> query(connection, SUPERSEDE_TERM + " RETURNING term")))
                            .isInstanceOf(StaleTermException.class);
                    assertThatThrownBy(() -> fenced(connection -> insert(connection, "later")))
                            .isInstanceOf(StaleTermException.class);
                    return 0;
                }))
                .isInstanceOf(FenceException.class)
                .hasCauseInstanceOf(StaleTermException.class);
        assertThat(takeInvoices(dataSource())).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    public void caughtSqlErrorFailsTheTransaction(boolean programmatic) throws SQLException {
        Runnable batch = () -> {
            assertThat(catchThrowable(() -> fenced(connection -> insert(connection, "a"))))
                    .isNull();
            assertThatThrownBy(() -> fenced(connection -> insert(connection, "a")))
                    .hasStackTraceContaining(ADVICE);
            entities().persist(new Invoice());
        };
        assertThatThrownBy(() -> {
                    if (programmatic) {
                        programmaticTransaction(batch);
                    } else {
                        transaction(Executors.callable(batch));
                    }
                })
                .isInstanceOf(RuntimeException.class)
                .hasStackTraceContaining("duplicate key");
        assertThat(takeInvoices(dataSource())).isEmpty();
    }

    @Test
    public void caughtFailureOfNestedWorkFailsTheOuterWork() throws SQLException {
        assertThatThrownBy(() -> fenced(outer -> insert(outer, "outer") + failAfter(inner -> 0)))
                .isInstanceOf(SQLException.class)
                .hasMessageContaining(ADVICE);
        assertThat(takeInvoices(dataSource())).isEmpty();
    }

    @Test
    public void caughtConstraintViolationInJpaFailsTheTransaction() throws SQLException {
        assertThatThrownBy(() -> transaction(() -> {
                    fenced(connection -> insert(connection, "jpa"));
                    return catchThrowable(() -> fenced(connection -> {
                        entities().persist(new Invoice());
                        entities().flush();
                        return 0;
                    }));
                }))
                .hasMessageContaining(ADVICE);
        assertThat(takeInvoices(dataSource())).isEmpty();
    }

    @Test
    public void caughtFailureOfATransactionalMethodFailsTheTransaction() {
        assertThatThrownBy(() -> transaction(() -> failAfter(connection -> catchThrowable(() -> transaction(() -> {
                    throw new IllegalStateException("bad service");
                })))))
                .hasMessageContaining(ADVICE);
    }

    @Test
    public void laterItemsDoNotRunInATransactionThatCannotCommit() {
        var ran = new AtomicBoolean();
        assertThatThrownBy(() -> transaction(() -> {
                    var _ = failAfter(connection -> pay(ran));
                    return fenced(connection -> ran.getAndSet(true));
                }))
                .isInstanceOf(SQLException.class)
                .hasMessageContaining(ADVICE);
        assertThat(ran).isFalse();
    }

    @Test
    public void oneTransactionPerItemKeepsTheOtherItems() throws Exception {
        var badItemPaid = new AtomicBoolean();
        var goodItemPaid = new AtomicBoolean();
        assertThat(failAfter(connection -> insert(connection, "bad") + pay(badItemPaid)))
                .hasNoSuppressedExceptions();
        fenced(connection -> insert(connection, "good") + pay(goodItemPaid));
        assertThat(takeInvoices(dataSource())).containsExactly("good");
        assertThat(badItemPaid).isFalse();
        assertThat(goodItemPaid).isTrue();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    public void uncaughtFailureRollsBackTheCallersWrites(boolean publishes) throws SQLException {
        var paid = new AtomicBoolean();
        assertThatThrownBy(() -> transaction(() -> {
                    entities().persist(new Invoice());
                    return fenced(connection -> (publishes ? pay(paid) : "") + query(connection, "SELECT 1 / 0"));
                }))
                .isInstanceOf(SQLException.class)
                .hasMessageContaining("division by zero");
        assertThat(takeInvoices(dataSource())).isEmpty();
        assertThat(paid).isFalse();
    }

    /** Runs fenced work that throws at its end, and returns the exception. */
    protected Throwable failAfter(SqlWork<?> work) {
        var failure = catchThrowable(() -> fenced(connection -> {
            work.run(connection);
            throw new IllegalStateException("bad item");
        }));
        assertThat(failure).hasMessage("bad item");
        return failure;
    }

    protected String pay(AtomicBoolean paid) {
        publish(new Payment(() -> paid.set(true)));
        return "published";
    }
}
