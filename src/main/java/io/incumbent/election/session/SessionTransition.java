package io.incumbent.election.session;

import io.incumbent.election.Term;
import io.incumbent.election.WorkFailure;
import io.incumbent.election.session.Grant.Ending;
import io.incumbent.election.session.SessionMachine.Held;
import io.incumbent.election.session.SessionState.Session;
import io.incumbent.election.session.SessionState.StopLimit;
import io.incumbent.platform.time.Deadline;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/** Computes one step of the {@link SessionMachine}, and is used only once. */
final class SessionTransition {

    private final SessionMachine machine;
    private final Optional<Held> held;
    private final long now;
    private final boolean wasAvailable;
    private final SortedMap<Long, Session> sessions;
    private final List<SessionCommand> commands = new ArrayList<>();
    private Grant grant;
    private boolean draining;
    private StopLimit stopLimit;
    private Optional<Deadline> restartAt;

    SessionTransition(SessionMachine machine, SessionState state, Optional<Held> held, long now) {
        this.machine = machine;
        this.held = held;
        this.now = now;
        this.wasAvailable = state.available();
        this.sessions = new TreeMap<>(state.sessions());
        this.grant = state.grant();
        this.draining = state.draining();
        this.stopLimit = state.stopLimit();
        this.restartAt = state.restartAt().filter(at -> !at.hasPassed(now));
    }

    SessionMachine.Step apply(SessionEvent event) {
        switch (event) {
            case SessionEvent.Tick _ -> {}
            case SessionEvent.Received(long id, var request) -> onRequest(id, request);
            case SessionEvent.ClosedByClient(long id) -> onClosedByClient(id);
            case SessionEvent.Dropped(long id) -> sessions.remove(id);
            case SessionEvent.DrainRequested _ -> drain(StopLimit.ENFORCED);
            case SessionEvent.FailbackRequested _ -> drain(isRunning() ? StopLimit.WAIVED : stopLimit);
            case SessionEvent.Resumed _ -> draining = false;
        }
        sessions.replaceAll(
                (_, it) -> new Session(it.readyUntil().filter(at -> !at.hasPassed(now)), it.woken(), it.strict()));
        updateGrant();
        updateStopLimit();
        // The report precedes the end of the term, so that the instance does not bid again without a session.
        boolean available = isAvailable();
        if (available != wasAvailable) {
            commands.add(new SessionCommand.ReportAvailability(available));
        }
        endSpentTerm();
        wakeSessions();
        var state = new SessionState(
                Collections.unmodifiableSortedMap(sessions), grant, draining, available, stopLimit, restartAt);
        return new SessionMachine.Step(state, List.copyOf(commands));
    }

    private void drain(StopLimit limit) {
        draining = true;
        stopLimit = limit;
    }

    private void updateStopLimit() {
        if (!(grant instanceof Grant.Active active)) {
            stopLimit = StopLimit.ENFORCED;
        } else if (stopLimit == StopLimit.WAIVED && isStopTimeoutOver(active)) {
            stopLimit = StopLimit.EXCEEDED;
        }
    }

    private boolean isStopTimeoutOver(Grant.Active active) {
        return active.extendUntil().filter(at -> at.hasPassed(now)).isPresent();
    }

    /** Returns whether a session is working, and neither side has begun to stop it. */
    private boolean isRunning() {
        return grant instanceof Grant.Active active && active.extendUntil().isEmpty();
    }

    private void onRequest(long id, Request request) {
        boolean attached = sessions.containsKey(id);
        switch (request) {
            case Request.Attach(long version)
            when version != Request.VERSION ->
                reject(
                        id,
                        "protocol version " + version + " is not supported; this instance supports version "
                                + Request.VERSION);
            case Request.Attach _
            when !attached ->
                respond(
                        id,
                        Optional.empty(),
                        new Response.Attached(machine.period(), machine.group(), machine.stopTimeout()));
            case Request.Idle(boolean strict) when attached -> onIdle(id, strict);
            case Request.Working(var term, boolean stopping) when attached -> onWorking(id, term, stopping);
            case Request.Failing(var term) when attached -> onFailing(id, term);
            case Request.Failed(var term) when attached -> onFailed(id, term);
            case Request.Attach _,
                    Request.Idle _,
                    Request.Working _,
                    Request.Failing _,
                    Request.Failed _,
                    Request.Invalid _ ->
                reject(
                        id,
                        attached
                                ? "expected IDLE, WORKING TERM, STOPPING TERM, FAILING TERM or FAILED TERM"
                                : "expected ATTACH " + Request.VERSION);
        }
    }

    private void reject(long id, String reason) {
        sessions.remove(id);
        commands.add(new SessionCommand.Send(id, new Response.Rejected(reason)));
        commands.add(new SessionCommand.Close(id));
    }

    private void respond(long id, Optional<Deadline> readyUntil, Response response) {
        var before = sessions.get(id);
        sessions.put(id, new Session(readyUntil, false, before != null && before.strict()));
        commands.add(new SessionCommand.Send(id, response));
    }

    /**
     * A client has only one request outstanding, so it sent this one after it had read every earlier response. The
     * confirmation therefore always applies to the latest grant and the latest request to stop.
     */
    private void onIdle(long id, boolean strict) {
        sessions.put(id, new Session(Optional.empty(), false, strict));
        if (grant instanceof Grant.Active active && active.session() == id) {
            grant = new Grant.Paused(active.term(), id);
            if (draining) {
                restartAt = Optional.empty();
            }
        }
        if (!mayStart(id)) {
            keepWaiting(id);
            return;
        }
        var leadership = held.orElseThrow();
        restartAt = Optional.of(Deadline.after(SessionMachine.RESTART_INTERVAL, now));
        stopLimit = StopLimit.ENFORCED;
        commands.add(new SessionCommand.LogGranted(id, leadership.term()));
        grant = new Grant.Active(leadership.term(), id, leadership.validUntil(), Optional.empty(), false);
        respond(
                id,
                Optional.empty(),
                new Response.Run(leadership.term(), leadership.validUntil().remaining(now)));
    }

    private boolean isGranted(long id, Term term) {
        return grant instanceof Grant.Active active
                && active.session() == id
                && active.term().equals(term);
    }

    private void onFailing(long id, Term term) {
        if (isGranted(id, term)) {
            commands.add(new SessionCommand.ReportFailure(new WorkFailure(term, WorkFailure.Cause.REPORTED)));
        }
        onWorking(id, term, true);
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

    /** A client also stops when its instance hangs or cannot renew the term, and the work is not to blame for that. */
    private void reportUnannouncedEnd(Grant.Active active, WorkFailure.Cause cause) {
        // A session that is already frozen when a handover begins never receives the request to stop.
        boolean missedStop = cause == WorkFailure.Cause.UNRESPONSIVE && draining && !active.toldToStop();
        if ((isRunning() || missedStop) && holds(active.term()) && hasTimeToWork()) {
            commands.add(new SessionCommand.ReportFailure(new WorkFailure(active.term(), cause)));
        }
    }

    private boolean hasTimeToWork() {
        return held.isPresent() && held.get().validUntil().remaining(now).compareTo(machine.stopMargin()) > 0;
    }

    /** Work that would have to stop immediately does not start. */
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
        if (!(grant instanceof Grant.Active active
                && active.session() == id
                && active.term().equals(term))) {
            respond(id, Optional.empty(), new Response.Stop(term, Duration.ZERO));
            return;
        }
        var extendUntil = active.extendUntil().or(() -> stopping ? Optional.of(stopDeadline()) : Optional.empty());
        var until = nextDeadline(active);
        // The instance keeps waiting for the deadline that it gave earlier, because the response may never be read.
        var validFor =
                holds(term) ? until.earlier(held.orElseThrow().validUntil()).remaining(now) : Duration.ZERO;
        grant = new Grant.Active(term, id, until, extendUntil, extendUntil.isPresent());
        respond(
                id,
                Optional.empty(),
                extendUntil.isPresent() ? new Response.Stop(term, validFor) : new Response.Run(term, validFor));
    }

    private Deadline nextDeadline(Grant.Active active) {
        boolean extendable = holds(active.term()) && (stopLimit != StopLimit.ENFORCED || !isStopTimeoutOver(active));
        return extendable ? active.until().later(held.orElseThrow().validUntil()) : active.until();
    }

    private Deadline stopDeadline() {
        return Deadline.after(machine.stopTimeout(), now);
    }

    private void onClosedByClient(long id) {
        // The close of a connection that the instance has dropped may be a reaction to that, so it proves nothing.
        var closed = sessions.remove(id);
        if (closed != null && grant instanceof Grant.Active active && active.session() == id) {
            reportUnannouncedEnd(active, closed.strict() ? WorkFailure.Cause.DISCONNECTED : WorkFailure.Cause.CLOSED);
            if (!isRunning()) {
                restartAt = Optional.empty();
            }
            spend(active.term(), Ending.DISCONNECTED);
        }
    }

    private void updateGrant() {
        switch (grant) {
            case Grant.Active active
            when active.until().hasPassed(now) -> {
                commands.add(new SessionCommand.LogOverrun(active.session(), active.term()));
                reportUnannouncedEnd(active, WorkFailure.Cause.UNRESPONSIVE);
                spend(active.term(), Ending.OVERRAN);
            }
            case Grant.Active active
            when active.extendUntil().isEmpty() && (draining || !isValid(active.term())) ->
                grant = new Grant.Active(
                        active.term(), active.session(), active.until(), Optional.of(stopDeadline()), false);
            case Grant.Active _ -> {}
            case Grant.Paused(var term, long owner)
            when holds(term) -> {
                if (!isReady(owner)) {
                    spend(term, sessions.containsKey(owner) ? Ending.UNRESPONSIVE : Ending.DISCONNECTED);
                }
            }
            case Grant.Spent spent when holds(spent.term()) -> {}
            // A session can leave while the bid is in progress.
            case Grant.None _, Grant.Paused _, Grant.Spent _ -> {
                if (held.isPresent() && !isAnyReady()) {
                    spend(held.get().term(), Ending.UNRESPONSIVE);
                }
            }
        }
    }

    private void spend(Term term, Ending cause) {
        grant = new Grant.Spent(term, cause, new Deadline(now));
    }

    /** The request is repeated, because a handover can fail. */
    private void endSpentTerm() {
        if (grant instanceof Grant.Spent spent && !holds(spent.term())) {
            updateGrant(); // The instance may already hold a later term.
        }
        if (grant instanceof Grant.Spent(var term, var cause, var endAt) && holds(term) && endAt.hasPassed(now)) {
            commands.add(new SessionCommand.EndTerm(term, cause));
            grant = new Grant.Spent(term, cause, Deadline.after(machine.period(), now));
        }
    }

    /** While a session may be working under a term that has ended, another term could not be granted to anybody. */
    private boolean isAvailable() {
        return grant instanceof Grant.Active active ? holds(active.term()) : isAnyReady();
    }

    private void wakeSessions() {
        sessions.replaceAll((id, session) -> {
            if (session.woken() || !hasNews(id)) {
                return session;
            }
            commands.add(new SessionCommand.Send(id, new Response.Wake()));
            return new Session(session.readyUntil(), true, session.strict());
        });
    }

    /** A new term goes to the first session that asks for it, which thereby proves that it is not frozen. */
    private boolean hasNews(long id) {
        if (grant instanceof Grant.Active active && active.session() == id) {
            return (active.extendUntil().isPresent() && !active.toldToStop())
                    || !nextDeadline(active).equals(active.until());
        }
        return isReady(id) && mayStart(id);
    }

    private boolean isReady(long id) {
        var session = sessions.get(id);
        return session != null
                && session.readyUntil().filter(at -> !at.hasPassed(now)).isPresent();
    }

    private boolean isAnyReady() {
        return sessions.keySet().stream().anyMatch(this::isReady);
    }

    /** After a clock jump, the validity period can end before the deadline that a session was given. */
    private boolean isValid(Term term) {
        return holds(term) && !held.orElseThrow().validUntil().hasPassed(now);
    }

    private boolean holds(Term term) {
        return held.filter(it -> it.term().equals(term)).isPresent();
    }
}
