package io.incumbent.election.session;

import io.incumbent.election.Term;
import io.incumbent.election.WorkFailure;

/** A side effect that the {@link SessionMachine} requests. */
sealed interface SessionCommand {

    /** Sends a response. Its deadline, if any, must first be saved in the runtime directory, to survive a crash. */
    record Send(long session, Response response) implements SessionCommand {}

    record Close(long session) implements SessionCommand {}

    /** Makes this instance eligible or ineligible. */
    record ReportAvailability(boolean available) implements SessionCommand {}

    /** Ends a term that no session can work under, without waiting for a standby. */
    record EndTerm(Term term, Grant.Ending cause) implements SessionCommand {}

    /** Records a failure, unless one has already been recorded for its term. */
    record ReportFailure(WorkFailure failure) implements SessionCommand {}

    /** Reports that the application is shutting down, so that its health checks no longer count. */
    record ReportClosing() implements SessionCommand {}

    record LogGranted(long session, Term term) implements SessionCommand {}

    /** Reports that the work was not confirmed to have stopped by its deadline. */
    record ReportOverrun(long session, Term term) implements SessionCommand {}
}
