package io.incumbent.election.session;

import io.incumbent.election.EndReason;
import io.incumbent.election.Term;
import io.incumbent.election.WorkFailure;
import io.incumbent.election.eligibility.Eligibility;
import io.incumbent.election.eligibility.Ineligibility;
import io.incumbent.election.restart.RuntimeDirectory;
import io.incumbent.election.store.Threads;
import io.incumbent.election.work.WorkEvent;
import io.incumbent.platform.logging.Log;
import io.incumbent.platform.logging.LogMessage;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.LongConsumer;
import java.util.function.Supplier;

/**
 * Executes the commands of the {@link SessionMachine}, and owns the clients' connections. This class is not
 * thread-safe, so {@link Sessions} calls it only from its serial executor.
 */
final class SessionExecutor {

    private static final Log LOG = Log.of(Sessions.class);

    private final Supplier<Optional<String>> schema;
    private final Threads threads;
    private final Eligibility eligibility;
    private final RuntimeDirectory directory;
    private final BiConsumer<Term, EndReason> endTerm;
    private final LongConsumer drop;
    private final Map<Long, Sessions.Connection> connections = new HashMap<>();
    private Term failedTerm = Term.NONE;

    /** @param drop is called for a connection to which a response could not be sent */
    SessionExecutor(
            Supplier<Optional<String>> schema,
            Threads threads,
            Eligibility eligibility,
            RuntimeDirectory directory,
            BiConsumer<Term, EndReason> endTerm,
            LongConsumer drop) {
        this.schema = schema;
        this.threads = threads;
        this.eligibility = eligibility;
        this.directory = directory;
        this.endTerm = endTerm;
        this.drop = drop;
    }

    void open(long id, Sessions.Connection connection) {
        connections.put(id, connection);
    }

    boolean isOpen(long id) {
        return connections.containsKey(id);
    }

    void execute(SessionCommand command) {
        switch (command) {
            case SessionCommand.Send(long id, var response) -> send(id, response);
            case SessionCommand.Close(long id) -> close(id);
            case SessionCommand.ReportAvailability(boolean available) -> {
                eligibility.report(
                        Eligibility.Source.SESSION,
                        available ? Optional.empty() : Optional.of(new Ineligibility.Detached()));
                LOG.info(available ? "application attached" : "application detached");
            }
            // Ending the term runs a handover, which must not run on the election thread, as this method may.
            case SessionCommand.EndTerm(var term, var cause) ->
                threads.schedule(Duration.ZERO, () -> {
                    endTerm.accept(term, cause.reason());
                    LOG.info(LogMessage.of("ending the term because " + cause.description)
                            .with("term", term));
                });
            case SessionCommand.ReportFailure(var failure) -> reportFailure(failure);
            case SessionCommand.ReportClosing _ -> eligibility.work().apply(new WorkEvent.Closing());
            case SessionCommand.LogGranted(long id, var term) ->
                LOG.info(LogMessage.of("application session is active")
                        .with("session", id)
                        .with("term", term));
            case SessionCommand.ReportOverrun(long id, var term) -> {
                eligibility.work().reportOverrun(term);
                LOG.warn(LogMessage.of("application session reached its deadline without confirming that its work had"
                                + " stopped; only fencing protects against that work now")
                        .with("session", id)
                        .with("term", term));
            }
        }
    }

    /** Only the session that holds the grant can report a result, so results are ordered by their terms. */
    void onTaskReport(long id, TaskReport report, Grant grant) {
        var tasks = eligibility.work().tasks();
        if (report.failing().isPresent() && grant instanceof Grant.Active active && active.session() == id) {
            tasks.report(id, report.name(), active.term(), report.failing().get());
        } else {
            tasks.declare(id, report.name());
        }
        send(id, new Response.Noted());
    }

    /** A term fails only once, although a session can report FAILING repeatedly and then FAILED. */
    private void reportFailure(WorkFailure failure) {
        if (!failure.term().equals(failedTerm)) {
            failedTerm = failure.term();
            eligibility.work().reportFailure(failure, /* restarts= */ false);
            LOG.warn(LogMessage.of("the application's work has failed, so this instance ranks last in elections")
                    .with("cause", failure.cause().key())
                    .with("term", failure.term()));
        }
    }

    private void send(long id, Response response) {
        var connection = connections.get(id);
        if (connection == null) {
            return;
        }
        boolean sent = saveDeadline(response) && connection.send(response.line(schema.get()));
        if (!sent) {
            drop.accept(id);
        }
    }

    /** After a crash, the next process must know the deadline before it releases this instance's term. */
    private boolean saveDeadline(Response response) {
        try {
            switch (response) {
                case Response.Run run -> directory.recordValidityPeriod(run.validFor());
                case Response.Stop stop -> directory.recordValidityPeriod(stop.validFor());
                case Response.Attached _, Response.Wait _, Response.Noted _, Response.Wake _, Response.Rejected _ -> {}
            }
            return true;
        } catch (UncheckedIOException e) {
            LOG.error(
                    LogMessage.of("cannot save a session's deadline in the runtime directory; closing the session"), e);
            return false;
        }
    }

    void close(long id) {
        var connection = connections.remove(id);
        if (connection != null) {
            connection.close();
            eligibility.work().tasks().onSessionClosed(id);
        }
    }
}
