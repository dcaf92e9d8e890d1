package io.incumbent.election.session;

import io.incumbent.election.StopLimit;
import io.incumbent.election.Term;
import io.incumbent.platform.time.Deadline;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The session state machine: a function from a state, an event, the leadership and the current time to a new state and
 * a list of commands. It uses no I/O, threads, clocks, or logging. {@link SessionTransition} contains the rules.
 *
 * @param period the configured leadership validity period
 * @param stopTimeout how long work may take to stop before its {@link StopLimit} applies
 */
record SessionMachine(String group, Duration period, Duration stopTimeout) {

    /** The minimum time between two starts, unless a handover or a graceful detach ended the earlier run. */
    static final Duration RESTART_INTERVAL = Duration.ofSeconds(1);

    /** The result of applying one event: the new state and the commands to execute, in order. */
    record Step(SessionState state, List<SessionCommand> commands) {}

    /** The term that this instance holds, and the end of its validity period, which may have passed. */
    record Held(Term term, Deadline validUntil) {}

    Step step(SessionState state, SessionEvent event, Optional<Held> held, long now) {
        return new SessionTransition(this, state, held, now).apply(event);
    }

    /** Returns when the next {@link SessionEvent.Tick} is due, or empty if none is needed. */
    Optional<Deadline> wakeAt(SessionState state, Optional<Held> held) {
        var grantDeadline = switch (state.grant()) {
            // A tick is due at the stop timeout, to report the work as overdue.
            case Grant.Active active ->
                Optional.of(active.stop()
                        .filter(stop -> stop.limit() != StopLimit.ENFORCE && !state.overdue())
                        .map(stop -> stop.timeoutAt().earlier(active.deadline()))
                        .orElse(active.deadline()));
            case Grant.Spent spent ->
                held.filter(it -> it.term().equals(spent.term())).map(_ -> spent.endAt());
            case Grant.None _, Grant.Paused _ -> Optional.<Deadline>empty();
        };
        var sessionDeadlines = state.sessions().values().stream().map(SessionState.Session::readyUntil);
        return Stream.concat(Stream.of(grantDeadline, state.restartAt()), sessionDeadlines)
                .flatMap(Optional::stream)
                .reduce(Deadline::earlier);
    }

    /** Returns how long an idle session counts as ready. A client sends four requests in this time. */
    Duration readyFor() {
        return period.dividedBy(2);
    }

    /** Returns how long before its deadline a client begins to stop its work. */
    Duration stopMargin() {
        return period.dividedBy(4);
    }
}
