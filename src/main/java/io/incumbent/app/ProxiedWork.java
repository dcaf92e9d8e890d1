package io.incumbent.app;

import io.incumbent.election.Term;
import io.incumbent.election.WorkMonitor;
import io.incumbent.election.WorkState;
import io.incumbent.election.eligibility.ApplicationConfig;
import io.incumbent.election.wiring.SessionService;
import io.incumbent.proxy.ProxyService;
import io.incumbent.proxy.ProxyTarget;
import io.incumbent.run.ProgramLoop;
import io.incumbent.run.ProgramService;
import jakarta.inject.Singleton;
import java.time.Duration;
import java.util.function.Predicate;

/** Tells the proxy whether the program or the attached application can take requests. */
@Singleton
final class ProxiedWork implements ProxyTarget {

    private final WorkMonitor work;
    private final SessionService sessions;
    private final Predicate<Term> hasStarted;
    private final Duration stopTimeout;

    ProxiedWork(
            ProxyService proxy,
            WorkMonitor work,
            SessionService sessions,
            ProgramService program,
            ApplicationConfig application) {
        this.work = work;
        this.sessions = sessions;
        this.hasStarted = proxy.isEnabled() ? sessions.confirmStarts() : _ -> false;
        this.stopTimeout = program.loop().map(ProgramLoop::stopTimeout).orElse(application.stopTimeout());
    }

    /** An application that has no session and is not started by Incumbent is active for the whole term. */
    @Override
    public boolean acceptsRequests(Term term) {
        return switch (work.state().orElse(WorkState.RUNNING)) {
            case RUNNING -> hasStarted.test(term);
            case OVERDUE -> true; // A failback can wait indefinitely, and no other replica may serve until it ends.
            case STOPPING, STOPPED -> false;
        };
    }

    @Override
    public boolean hasEnded() {
        return sessions.isOver();
    }

    @Override
    public Duration stopTimeout() {
        return stopTimeout;
    }
}
