package io.incumbent.scenarios;

import io.incumbent.client.SqlWork;
import jakarta.persistence.EntityManager;
import java.sql.SQLException;
import java.util.concurrent.Callable;
import javax.sql.DataSource;

/** What the shared scenarios need from Spring Boot or Quarkus. */
public interface Framework {

    /** An event whose listener runs the action after the commit. */
    record Payment(Runnable action) {}

    DataSource dataSource();

    EntityManager entities();

    /** Runs the work in a {@code @Transactional} method. */
    <T> T transaction(Callable<T> work) throws Exception;

    /** Runs the work in a transaction of the framework's programmatic API. */
    void programmaticTransaction(Runnable work);

    <T> T fenced(SqlWork<T> work) throws SQLException;

    void publish(Payment payment);
}
