package io.incumbent.process.sessions;

import io.incumbent.client.Session;
import io.incumbent.client.StaleTermException;
import io.incumbent.client.Term;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Optional;
import javax.sql.DataSource;
import org.postgresql.ds.PGSimpleDataSource;

/**
 * The test application for the Java client. Its Go and Python counterparts are in {@code src/test/clients}.
 *
 * <p>Each prints lines with an event, a term and the time in microseconds. A {@code step} proves that the term was
 * active at that time, because the clock is read before the term is checked. After {@code stopping}, the work takes
 * another {@code STOP_MILLIS} until it has {@code stopped}.
 *
 * <p>If {@code FAIL_AFTER_STEPS} is set, the work ends with an error after that many steps, or earlier if it is told to
 * stop. With {@code EXIT_ON_FAILURE}, this application exits instead.
 *
 * <p>If {@code HOLD_FILE} is set, the work does not stop while that file exists.
 *
 * <p>If {@code EXIT_ON_STOP} is set, this application exits from its stop callback.
 *
 * <p>If {@code DATABASE_URL} is set, each step of this application also makes a fenced write.
 */
final class SessionWorker {

    private final long stopMillis = Long.parseLong(System.getenv("STOP_MILLIS"));
    private final int failAfterSteps = Integer.parseInt(System.getenv().getOrDefault("FAIL_AFTER_STEPS", "0"));
    private final Optional<Path> holdFile =
            Optional.ofNullable(System.getenv("HOLD_FILE")).map(Path::of);
    private final Optional<DataSource> database =
            Optional.ofNullable(System.getenv("DATABASE_URL")).map(SessionWorker::dataSource);

    private SessionWorker() {}

    public static void main(String[] arguments) throws InterruptedException {
        var worker = new SessionWorker();
        var session =
                Session.builder().onStart(worker::work).onStop(worker::stop).attach();
        Runtime.getRuntime().addShutdownHook(new Thread(session::close));
        System.out.println("running");
        Thread.currentThread().join();
    }

    private static DataSource dataSource(String url) {
        var source = new PGSimpleDataSource();
        source.setUrl(url);
        return source;
    }

    private void work(Term term) throws InterruptedException {
        int steps = 0;
        for (var now = Instant.now(); term.isActive(); now = Instant.now()) {
            report("step", term, now);
            database.ifPresent(source -> write(term, source));
            Thread.sleep(10);
            if (++steps == failAfterSteps) {
                break;
            }
        }
        if (System.getenv("EXIT_ON_FAILURE") != null) {
            System.exit(1);
        }
        if (failAfterSteps > 0) {
            throw new IllegalStateException("out of order");
        }
    }

    private void stop(Term term) throws InterruptedException {
        report("stopping", term, Instant.now());
        if (System.getenv("EXIT_ON_STOP") != null) {
            System.exit(1);
        }
        Thread.sleep(stopMillis);
        while (holdFile.filter(Files::exists).isPresent()) {
            Thread.sleep(10);
        }
        var now = Instant.now();
        if (term.remaining().isPositive()) {
            report("in-time", term, now);
        }
        report("stopped", term, now);
    }

    /** The transaction is slow, so that a pause usually begins after the term was checked and before the fence. */
    private static void write(Term term, DataSource source) {
        try {
            term.fenced(source, connection -> {
                try (var insert = connection.prepareStatement("INSERT INTO writes SELECT ? FROM pg_sleep(0.1)")) {
                    insert.setLong(1, term.number());
                    return insert.executeUpdate();
                }
            });
        } catch (StaleTermException _) {
            report("rejected", term, Instant.now());
        } catch (SQLException _) {
            report("failed", term, Instant.now());
        }
    }

    private static void report(String event, Term term, Instant at) {
        System.out.println(event + " " + term.number() + " " + ChronoUnit.MICROS.between(Instant.EPOCH, at));
    }
}
