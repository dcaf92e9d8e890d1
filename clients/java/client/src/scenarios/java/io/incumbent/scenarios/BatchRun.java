package io.incumbent.scenarios;

import static io.incumbent.client.testing.Sql.insert;
import static io.incumbent.client.testing.Sql.query;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.incumbent.client.testing.RealInstance;
import io.incumbent.scenarios.Batch.Item;
import io.incumbent.scenarios.Batch.Step;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executors;
import org.hibernate.Session;

/** Runs a batch, and compares the committed rows and the payments with those of its successful items. */
final class BatchRun {

    private static final String SHARED = "shared";
    private static final int BALANCE = 100;

    private final Framework framework;
    private final Batch batch;
    private final List<String> payments = new ArrayList<>();

    BatchRun(Framework framework, Batch batch) {
        this.framework = framework;
        this.batch = batch;
    }

    /** Returns whether the batch has committed. */
    boolean verify() throws SQLException {
        createRows();
        var initial = effects();
        var failure = catchThrowable(() -> {
            if (batch.programmatic()) {
                framework.programmaticTransaction(this::runItems);
            } else {
                framework.transaction(Executors.callable(this::runItems));
            }
        });
        if (failure == null) {
            assertThat(effects()).as("%s", batch).containsExactlyInAnyOrderElementsOf(expectedEffects());
        } else if (batch.mustCommit()) {
            throw new AssertionError(batch + " must commit", failure);
        } else {
            assertThat(effects()).as("%s", batch).isEqualTo(initial);
            assertThat(failure).as("%s", batch).hasStackTraceContaining("one transaction per item");
        }
        return failure == null;
    }

    private void runItems() {
        for (var item : batch.items()) {
            var failure = catchThrowable(() -> framework.fenced(connection -> runItem(item, connection)));
            if (failure != null && batch.declines()) {
                framework.entities().find(Invoice.class, item.id()).declined = true;
            }
        }
    }

    private String runItem(Item item, Connection connection) throws SQLException {
        for (int i = 0; i < item.steps().size(); i++) {
            runStep(item.steps().get(i), item.id(), item.id() + "." + i, connection);
        }
        return switch (item.ending()) {
            case RETURN -> item.id();
            case EXCEPTION -> throw new IllegalStateException("bad item");
            case SQL_ERROR -> query(connection, "SELECT 1 / 0");
        };
    }

    private void runStep(Step step, String invoice, String name, Connection connection) throws SQLException {
        var entities = framework.entities();
        var debit = "UPDATE Invoice SET amount = amount - 1 WHERE id = '" + invoice + "'";
        switch (step) {
            case JDBC_READ -> query(connection, "SELECT count(*) FROM invoice");
            case JDBC_INSERT -> insert(connection, name);
            case JDBC_DEBIT -> query(connection, debit + " RETURNING id");
            case JPA_LOAD -> entities.find(Invoice.class, invoice);
            case JPA_QUERY ->
                entities.createQuery("FROM Invoice", Invoice.class).getResultList();
            case JPA_DEBIT -> entities.createQuery(debit).executeUpdate();
            case JPA_PERSIST -> entities.persist(Invoice.withId(name));
            case JPA_CHANGE -> entities.find(Invoice.class, SHARED).amount++;
            case JPA_FLUSH -> entities.flush();
            case PUBLISH -> framework.publish(new Framework.Payment(() -> payments.add("paid " + name)));
            case DEFER_INSERT ->
                framework
                        .deferredWrites()
                        .add(() -> entities.unwrap(Session.class).doWork(it -> insert(it, name)));
            case FLUSH_DEFERRED -> {
                framework.deferredWrites().forEach(Runnable::run);
                framework.deferredWrites().clear();
            }
        }
    }

    private List<String> expectedEffects() {
        var effects = new ArrayList<String>();
        int shared = 0;
        for (var item : batch.items()) {
            int balance = BALANCE;
            var steps = item.fails() ? List.<Step>of() : item.steps();
            for (int i = 0; i < steps.size(); i++) {
                var name = item.id() + "." + i;
                switch (steps.get(i)) {
                    case JDBC_INSERT, JPA_PERSIST, DEFER_INSERT -> effects.add(row(name, 0, false));
                    case JDBC_DEBIT, JPA_DEBIT -> balance--;
                    case JPA_CHANGE -> shared++;
                    case PUBLISH -> effects.add("paid " + name);
                    case JDBC_READ, JPA_LOAD, JPA_QUERY, JPA_FLUSH, FLUSH_DEFERRED -> {}
                }
            }
            effects.add(row(item.id(), balance, item.fails() && batch.declines()));
        }
        effects.add(row(SHARED, shared, false));
        return effects;
    }

    private void createRows() throws SQLException {
        RealInstance.takeInvoices(framework.dataSource());
        try (var connection = framework.dataSource().getConnection()) {
            insert(connection, SHARED);
            for (var item : batch.items()) {
                query(connection, "INSERT INTO invoice VALUES ('%s', %d) RETURNING id".formatted(item.id(), BALANCE));
            }
        }
    }

    private List<String> effects() throws SQLException {
        var effects = new ArrayList<>(payments);
        try (var connection = framework.dataSource().getConnection();
                var statement = connection.createStatement();
                var rows = statement.executeQuery("SELECT id, amount, declined FROM invoice ORDER BY id")) {
            while (rows.next()) {
                effects.add(row(rows.getString(1), rows.getInt(2), rows.getBoolean(3)));
            }
        }
        return effects;
    }

    private static String row(String id, int amount, boolean declined) {
        return id + " = " + amount + (declined ? ", declined" : "");
    }
}
