package io.incumbent.election.session;

import io.incumbent.election.StopLimit;
import io.incumbent.election.Term;
import io.incumbent.election.WorkFailure;
import io.incumbent.election.session.Grant.Ending;
import io.incumbent.election.session.SessionMachine.Held;
import io.incumbent.election.session.SessionState.Session;
import io.incumbent.platform.time.Deadline;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/** Computes one step of the {@link SessionMachine} on a mutable copy of its state. Each object is used only once. */
final class SessionTransition {

    private static final String EXPECTED_WHILE_ATTACHED =
            "expected IDLE, WORKING TERM, STOPPING TERM, CLOSING TERM, FAILING TERM or FAILED TERM";

    private final SessionMachine machine;
    private final Optional<Held> held;
    private final long now;
    private final boolean wasAvailable;
    private final SortedMap<Long, Session> sessions;
    private final List<SessionCommand> commands = new ArrayList<>();
    private Grant grant;
    private boolean draining;

    /** Present only while the work must wait for the {@link SessionMachine#RESTART_INTERVAL}. */
    private Optional<Deadline> restartAt;

    SessionTransition(SessionMachine machine, SessionState state, Optional<Held> held, long now) {
        this.machine = machine;
        this.held = held;
        this.now = now;
        this.wasAvailable = state.available();
        this.sessions = new TreeMap<>(state.sessions());
        this.grant = state.grant();
        this.draining = state.draining();
        this.restartAt = state.restartAt().filter(at -> !at.hasPassed(now));
    }

    SessionMachine.Step apply(SessionEvent event) {
        switch (event) {
            case SessionEvent.Tick _ -> {} // The steps below handle deadlines and changes of leadership.
            case SessionEvent.Received(long id, var request) -> onRequest(id, request);
            case SessionEvent.ClosedByClient(long id) -> onClosedByClient(id);
            case SessionEvent.Dropped(long id) -> sessions.remove(id);
            case SessionEvent.DrainRequested(var limit) -> {
                draining = true;
                stop(limit);
            }
            case SessionEvent.Resumed _ -> draining = false;
        }
        sessions.replaceAll((_, session) -> session.withoutExpiredReadiness(now));
        updateGrant();
        // Report the availability before ending the term. Otherwise the instance could bid again without a session.
        boolean available = isAvailable();
        if (available != wasAvailable) {
            commands.add(new SessionCommand.ReportAvailability(available));
        }
        endSpentTerm();
        wakeSessions();
        var state = new SessionState(
                Collections.unmodifiableSortedMap(sessions), grant, draining, available, isOverdue(), restartAt);
        return new SessionMachine.Step(state, List.copyOf(commands));
    }

    /** Begins to stop the work, or tightens the limit of a stop that has already begun. */
    private void stop(StopLimit limit) {
        if (grant instanceof Grant.Active(var term, long session, var deadline, var begun)) {
            var stop = begun.map(it -> it.atLeast(limit))
                    .orElseGet(() -> new Stop(Deadline.after(machine.stopTimeout(), now), limit, /* told= */ false));
            grant = new Grant.Active(term, session, deadline, Optional.of(stop));
        }
    }

    private boolean isOverdue() {
        return grant instanceof Grant.Active active
                && active.stop().filter(it -> it.isOverdue(now)).isPresent();
    }

    /** Returns whether a session is working, and neither side has begun to stop it. */
    private boolean isRunning() {
        return grant instanceof Grant.Active active && !active.isStopping();
    }

    private void onRequest(long id, Request request) {
        boolean attached = sessions.containsKey(id);
        switch (request) {
            case Request.Attach(long version) when version != Request.VERSION -> rejectVersion(id, version);
            case Request.Attach _
            when !attached ->
                respond(id, new Response.Attached(machine.period(), machine.group(), machine.stopTimeout()));
            case Request.Idle(boolean strict) when attached -> onIdle(id, strict);
            case Request.Working(var term, boolean stopping) when attached -> onWorking(id, term, stopping);
            case Request.Closing(var term, boolean stopping) when attached -> onClosing(id, term, stopping);
            case Request.Failing(var term) when attached -> onFailing(id, term);
            case Request.Failed(var term) when attached -> onFailed(id, term);
            case Request.Attach _,
                    Request.Idle _,
                    Request.Working _,
                    Request.Closing _,
                    Request.Failing _,
                    Request.Failed _,
                    Request.Invalid _ ->
                reject(id, attached ? EXPECTED_WHILE_ATTACHED : "expected ATTACH " + Request.VERSION);
        }
    }

    private void rejectVersion(long id, long version) {
        var supported = "this instance supports version " + Request.VERSION;
        reject(id, "protocol version " + version + " is not supported; " + supported);
    }

    private void reject(long id, String reason) {
        sessions.remove(id);
        commands.add(new SessionCommand.Send(id, new Response.Rejected(reason)));
        commands.add(new SessionCommand.Close(id));
    }

    /** Sends a response after which the session does not count as ready to start work. */
    private void respond(long id, Response response) {
        respond(id, Optional.empty(), response);
    }

    private void respond(long id, Optional<Deadline> readyUntil, Response response) {
        var before = sessions.get(id);
        sessions.put(id, new Session(readyUntil, /* woken= */ false, before != null && before.strict()));
        commands.add(new SessionCommand.Send(id, response));
    }

    /**
     * Handles IDLE, which confirms that the session is not working and asks for work. The confirmation cannot be stale,
     * because a client sends a request only after it has read the response to the previous one.
     */
    private void onIdle(long id, boolean strict) {
        sessions.put(id, new Session(Optional.empty(), /* woken= */ false, strict)); // Remembers the strict mode.
        if (grant instanceof Grant.Active active && active.session() == id) {
            grant = new Grant.Paused(active.term(), id);
            if (draining) {
                restartAt = Optional.empty(); // A handover has ended the run, so the next start need not wait.
            }
        }
        if (!mayStart(id)) {
            keepWaiting(id);
            return;
        }
        var leadership = held.orElseThrow();
        restartAt = Optional.of(Deadline.after(SessionMachine.RESTART_INTERVAL, now));
        commands.add(new SessionCommand.LogGranted(id, leadership.term()));
        grant = new Grant.Active(leadership.term(), id, leadership.validUntil(), Optional.empty());
        respond(id, new Response.Run(leadership.term(), leadership.validUntil().remaining(now)));
    }

    private boolean isGranted(long id, Term term) {
        return grant instanceof Grant.Active active
                && active.session() == id
                && active.term().equals(term);
    }

    private void onClosing(long id, Term term, boolean stopping) {
        if (isGranted(id, term)) {
            commands.add(new SessionCommand.ReportClosing());
            if (stopping) {
                stop(StopLimit.INTERRUPT); // This overrides a failback, which would not interrupt the work.
            }
        }
        onWorking(id, term, stopping);
    }

    private void onFailing(long id, Term term) {
        if (isGranted(id, term)) {
            commands.add(new SessionCommand.ReportFailure(new WorkFailure(term, WorkFailure.Cause.REPORTED)));
            stop(StopLimit.ENFORCE); // The cleanup of failed work may never end.
        }
        onWorking(id, term, /* stopping= */ true);
    }

    private void onFailed(long id, Term term) {
        if (isGranted(id, term)) {
            commands.add(new SessionCommand.ReportFailure(new WorkFailure(term, WorkFailure.Cause.REPORTED)));
            spend(term, Ending.FAILED);
        }
        keepWaiting(id);
    }

    private void keepWaiting(long id) {
        respond(id, Optional.of(Deadline.after(machine.readyFor(), now)), new Response.Wait());
    }

    /**
     * Reports a failure if the work has ended without announcing a stop. A client also stops when its instance hangs or
     * cannot renew the term, so there is no failure if the term was about to expire.
     */
    private void reportUnannouncedEnd(Grant.Active active, WorkFailure.Cause cause) {
        // A handover marks the grant as stopping, but a frozen session never learns of it and has still failed.
        boolean missedStop = cause == WorkFailure.Cause.UNRESPONSIVE && draining && !active.wasToldToStop();
        if ((isRunning() || missedStop) && holds(active.term()) && hasTimeToWork()) {
            commands.add(new SessionCommand.ReportFailure(new WorkFailure(active.term(), cause)));
        }
    }

    /** Returns whether enough of the validity period remains that work would not have to stop immediately. */
    private boolean hasTimeToWork() {
        return held.isPresent() && held.get().validUntil().remaining(now).compareTo(machine.stopMargin()) > 0;
    }

    private boolean mayStart(long id) {
        if (draining || restartAt.isPresent() || !hasTimeToWork()) {
            return false;
        }
        return switch (grant) {
            case Grant.None _ -> true;
            case Grant.Active _ -> false;
            case Grant.Paused(var term, long owner) -> owner == id || !holds(term);
            case Grant.Spent spent -> !holds(spent.term());
        };
    }

    private void onWorking(long id, Term term, boolean stopping) {
        updateGrant(); // A request that arrives after the deadline must not revive the session.
        if (stopping && isRunning() && isGranted(id, term)) {
            stop(StopLimit.INTERRUPT);
        }
        if (!(grant instanceof Grant.Active active) || !isGranted(id, term)) {
            respond(id, new Response.Stop(term, Duration.ZERO, /* interrupt= */ false));
            return;
        }
        var deadline = nextDeadline(active);
        // The validity period may now end before a deadline that the client already has. The response then reports the
        // earlier time, but the grant keeps the later one, because the client may never read the response.
        var validFor =
                holds(term) ? deadline.earlier(held.orElseThrow().validUntil()).remaining(now) : Duration.ZERO;
        grant = new Grant.Active(term, id, deadline, active.stop().map(Stop::asTold));
        respond(
                id,
                active.stop()
                        .<Response>map(
                                stop -> new Response.Stop(term, validFor, stop.interrupts(machine.period(), now)))
                        .orElse(new Response.Run(term, validFor)));
    }

    /** Extends the deadline to the end of the validity period, unless the term is lost or the stop has expired. */
    private Deadline nextDeadline(Grant.Active active) {
        boolean expired = active.stop().filter(stop -> stop.hasExpired(now)).isPresent();
        return holds(active.term()) && !expired
                ? active.deadline().later(held.orElseThrow().validUntil())
                : active.deadline();
    }

    private void onClosedByClient(long id) {
        // If the instance has dropped the session first, the client's close does not prove that its work has ended.
        var closed = sessions.remove(id);
        if (closed != null && grant instanceof Grant.Active active && active.session() == id) {
            reportUnannouncedEnd(active, closed.strict() ? WorkFailure.Cause.DISCONNECTED : WorkFailure.Cause.CLOSED);
            if (active.isStopping()) {
                restartAt = Optional.empty(); // The close completes a stop, so the next start need not wait.
            }
            spend(active.term(), Ending.DISCONNECTED);
        }
    }

    /** Ends or begins to stop the grant if a deadline has passed, or if the leadership or the sessions have changed. */
    private void updateGrant() {
        switch (grant) {
            case Grant.Active active
            when active.deadline().hasPassed(now) -> {
                commands.add(new SessionCommand.ReportOverrun(active.session(), active.term()));
                reportUnannouncedEnd(active, WorkFailure.Cause.UNRESPONSIVE);
                spend(active.term(), Ending.OVERRAN);
            }
            case Grant.Active active when !active.isStopping() && !isValid(active.term()) -> stop(StopLimit.INTERRUPT);
            case Grant.Active _ -> {} // The work continues, or is already being stopped.
            case Grant.Paused(var term, long owner)
            when holds(term) -> {
                if (!isReady(owner)) { // No other session may resume under this term.
                    spend(term, sessions.containsKey(owner) ? Ending.UNRESPONSIVE : Ending.DISCONNECTED);
                }
            }
            case Grant.Spent spent when holds(spent.term()) -> {} // endSpentTerm() ends it.
            case Grant.None _, Grant.Paused _, Grant.Spent _ -> spendNewTermIfNoneReady();
        }
    }

    /** Gives up a held term that has not been granted yet, if the last ready session left during the bid. */
    private void spendNewTermIfNoneReady() {
        if (held.isPresent() && !isAnyReady()) {
            spend(held.get().term(), Ending.UNRESPONSIVE);
        }
    }

    /** Marks a term as one under which no session may ever work again, so that {@link #endSpentTerm} ends it. */
    private void spend(Term term, Ending cause) {
        grant = new Grant.Spent(term, cause, new Deadline(now));
    }

    /** Asks the election to end a spent term. The request is repeated once per period, because a handover can fail. */
    private void endSpentTerm() {
        if (grant instanceof Grant.Spent spent && !holds(spent.term())) {
            spendNewTermIfNoneReady(); // The spent term has ended, but a later one may already be held.
        }
        if (grant instanceof Grant.Spent(var term, var cause, var endAt) && holds(term) && endAt.hasPassed(now)) {
            commands.add(new SessionCommand.EndTerm(term, cause));
            grant = new Grant.Spent(term, cause, Deadline.after(machine.period(), now));
        }
    }

    /** Returns whether this instance may lead. It may not while a session could still be working under an old term. */
    private boolean isAvailable() {
        return grant instanceof Grant.Active active ? holds(active.term()) : isAnyReady();
    }

    private void wakeSessions() {
        sessions.replaceAll((id, session) -> {
            if (session.woken() || !hasNews(id)) {
                return session;
            }
            commands.add(new SessionCommand.Send(id, new Response.Wake()));
            return new Session(session.readyUntil(), /* woken= */ true, session.strict());
        });
    }

    /**
     * Returns whether the session would get a different response now. Every ready session is woken for a new term, and
     * the first one to send a request gets the term, because that request proves that the session is not frozen.
     */
    private boolean hasNews(long id) {
        if (grant instanceof Grant.Active active && active.session() == id) {
            boolean hasUnsentStop = active.isStopping() && !active.wasToldToStop();
            return hasUnsentStop || !nextDeadline(active).equals(active.deadline());
        }
        return isReady(id) && mayStart(id);
    }

    private boolean isReady(long id) {
        var session = sessions.get(id);
        return session != null && session.isReady(now);
    }

    private boolean isAnyReady() {
        return sessions.keySet().stream().anyMatch(this::isReady);
    }

    /** Unlike {@link #holds}, checks the validity period, which a clock jump can end before a session's deadline. */
    private boolean isValid(Term term) {
        return holds(term) && !held.orElseThrow().validUntil().hasPassed(now);
    }

    private boolean holds(Term term) {
        return held.filter(it -> it.term().equals(term)).isPresent();
    }
}
