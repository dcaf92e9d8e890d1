package io.incumbent.scenarios;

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
import io.incumbent.scenarios.Batch.Ending;
import io.incumbent.scenarios.Batch.Item;
import io.incumbent.scenarios.Batch.Step;
import jakarta.persistence.LockModeType;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicBoolean;
import org.hibernate.Session;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** How fenced work behaves within a surrounding transaction. Both framework modules run these tests. */
public abstract class JoinedWorkScenarios implements Framework {

    protected static final String ADVICE = "one transaction per item";

    @BeforeEach
    public void resetTable() throws SQLException {
        RealInstance.createInvoices(dataSource());
        takeInvoices(dataSource());
    }

    @Test
    public void batchCommitsExactlyItsSuccessfulItemsOrNothing() throws SQLException {
        var random = new Random(Long.getLong("incumbent.seed", 1));
        var outcomes = new HashSet<Boolean>();
        for (int i = 0; i < Integer.getInteger("incumbent.batches", 400); i++) {
            outcomes.add(new BatchRun(this, Batch.generate(random)).verify());
        }
        assertThat(outcomes).containsExactlyInAnyOrder(true, false);
    }

    /** The first step belongs to a successful item, and the next two to one that fails. */
    @ParameterizedTest
    @CsvSource({
        "PUBLISH, JDBC_INSERT, PUBLISH, false",
        "JDBC_READ, JPA_DEBIT, JPA_LOAD, false",
        "JDBC_READ, JDBC_DEBIT, JPA_LOAD, false",
        "DEFER_INSERT, FLUSH_DEFERRED, JDBC_READ, false",
        "PUBLISH, JDBC_INSERT, JPA_DEBIT, true",
        "JDBC_INSERT, JPA_QUERY, JPA_LOAD, true"
    })
    public void recoversOnlyIfNothingIsLeftBehind(String earlier, String first, String second, boolean commits)
            throws SQLException {
        var items = List.of(
                new Item("good", List.of(Step.valueOf(earlier)), Ending.RETURN),
                new Item("bad", List.of(Step.valueOf(first), Step.valueOf(second)), Ending.EXCEPTION));
        assertThat(new BatchRun(this, new Batch(items, true, false)).verify()).isEqualTo(commits);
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
    public void failedItemDoesNotDiscardTheOthers() throws Exception {
        var failures = transaction(() -> {
            var states = new ArrayList<String>();
            for (var item : List.of("a", "a", "b")) {
                try {
                    transaction(() -> fenced(connection -> insert(connection, item)));
                } catch (SQLException e) {
                    states.add(e.getSQLState());
                }
            }
            return states;
        });
        assertThat(failures).containsExactly("23505");
        assertThat(takeInvoices(dataSource())).containsExactlyInAnyOrder("a", "b");
    }

    @Test
    public void failedItemNeitherFlushesNorDiscardsTheCallersEntities() throws Exception {
        insert(dataSource(), "loaded");
        insert(dataSource(), "pending");
        transaction(() -> {
            entities().persist(new Invoice());
            var pending = find("pending");
            pending.amount = -1; // A flush would violate a constraint.
            pending.lines.add(new Invoice.Line());
            pending.note = new Invoice.Note();
            pending.domainEvents.add("created");
            assertThat(failAfter(connection -> insert(connection, "undone"))).hasNoSuppressedExceptions();
            assertThat(failAfter(connection -> find("loaded").lines.size())).hasNoSuppressedExceptions();
            pending.amount = 1;
            pending.note = null; // Hibernate would write it again after the fence, which this table rejects.
            return 0;
        });
        assertThat(takeInvoices(dataSource())).containsExactlyInAnyOrder("loaded", "pending", "jpa");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "persist",
                "update",
                "revert",
                "collection",
                "element",
                "remove",
                "remove reference",
                "flush",
                "clear",
                "lock",
                "replace collection",
                "json",
                "domain event",
                "load read-only",
                "load and register event",
                "load and update",
                "load and add",
                "write and load collection"
            })
    public void failedWorkThatChangedEntitiesRollsEverythingBack(String change) throws SQLException {
        for (var id : List.of("changed", "loaded", "unloaded")) {
            insert(dataSource(), id);
        }
        assertThatThrownBy(() -> transaction(() -> {
                    var invoice = find("changed");
                    var note = new Invoice.Note();
                    invoice.note = note;
                    fenced(connection -> {
                        invoice.amount = 1;
                        invoice.lines.add(new Invoice.Line());
                        return insert(connection, "earlier item");
                    });
                    var loaded = find("loaded");
                    return failAfter(connection -> {
                        switch (change) {
                            case "persist" -> entities().persist(new Invoice());
                            case "update" -> invoice.amount = 2;
                            case "revert" -> invoice.amount = 0;
                            case "collection" -> invoice.lines.add(new Invoice.Line());
                            case "element" -> invoice.lines.get(0).quantity++;
                            case "remove" -> entities().remove(invoice);
                            case "remove reference" ->
                                entities().remove(entities().getReference(Invoice.class, "unloaded"));
                            case "flush" -> entities().flush();
                            case "json" -> note.text = "paid";
                            case "domain event" -> invoice.domainEvents.add("paid");
                            case "load and register event" ->
                                find("unloaded").domainEvents.add("paid");
                            case "load read-only" ->
                                entities().unwrap(Session.class).setReadOnly(find("unloaded"), true);
                            case "replace collection" -> invoice.lines = new ArrayList<>(invoice.lines);
                            case "clear" -> entities().clear();
                            case "lock" -> entities().lock(loaded, LockModeType.PESSIMISTIC_WRITE);
                            case "load and update" -> find("unloaded").amount = 2;
                            case "load and add" -> find("unloaded").lines.add(new Invoice.Line());
                            default -> {
                                query(connection, "INSERT INTO invoice_line VALUES ('loaded', 1) RETURNING 1");
                                assertThat(loaded.lines).hasSize(1);
                            }
                        }
                        return 0;
                    });
                }))
                .hasMessageContaining(ADVICE);
        assertThat(takeInvoices(dataSource())).containsExactlyInAnyOrder("changed", "loaded", "unloaded");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    public void changeToJsonThatHibernateDoesNotCopyRollsEverythingBack(boolean isRecord) throws SQLException {
        var label = new Receipt.Label();
        var names = new ArrayList<String>();
        assertThatThrownBy(() -> transaction(() -> {
                    var receipt = new Receipt();
                    receipt.tags = isRecord ? new Receipt.Tags(names) : null;
                    receipt.label = isRecord ? null : label;
                    entities().persist(receipt);
                    entities().persist(new Invoice());
                    return failAfter(connection -> {
                        label.text = "paid";
                        return names.add("paid");
                    });
                }))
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
                    assertThat(failAfter(connection -> pay(ran))).hasStackTraceContaining(ADVICE);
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

    @Test
    public void warnsOnceWhenCopiesBecomeExpensive() throws Exception {
        try (var log = new ClientLog()) {
            transaction(() -> {
                fenced(connection ->
                        query(connection, "INSERT INTO invoice SELECT generate_series(1, 5000) RETURNING id"));
                var invoices =
                        entities().createQuery("FROM Invoice", Invoice.class).getResultList();
                for (var invoice : invoices.subList(0, 210)) {
                    fenced(connection -> invoice.amount++);
                }
                return 0;
            });
            assertThat(log.matching("Term.fenced is slow"))
                    .singleElement()
                    .asString()
                    .contains("5000", ADVICE);
        }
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

    private Invoice find(String id) {
        return entities().find(Invoice.class, id);
    }
}
