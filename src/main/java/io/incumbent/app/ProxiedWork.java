package io.incumbent.app;

import io.incumbent.election.Term;
import io.incumbent.election.WorkMonitor;
import io.incumbent.election.eligibility.ApplicationConfig;
import io.incumbent.election.wiring.SessionService;
import io.incumbent.proxy.ProxyService;
import io.incumbent.proxy.ProxyTarget;
import io.incumbent.run.ProgramLoop;
import io.incumbent.run.ProgramService;
import jakarta.inject.Singleton;
import java.time.Duration;

/** Tells the proxy whether the program or the attached application can take requests. */
@Singleton
final class ProxiedWork implements ProxyTarget {

    private final WorkMonitor work;
    private final SessionService sessions;
    private final Duration stopTimeout;

    ProxiedWork(
            ProxyService proxy,
            WorkMonitor work,
            SessionService sessions,
            ProgramService program,
            ApplicationConfig application) {
        this.work = work;
        this.sessions = sessions;
        if (proxy.isEnabled()) {
            sessions.confirmStarts(); // The proxy must not send requests before a session has started its work.
        }
        this.stopTimeout = program.loop().map(ProgramLoop::stopTimeout).orElse(application.stopTimeout());
    }

    @Override
    public boolean acceptsRequests(Term term) {
        return work.acceptsRequests(term);
    }

    @Override
    public boolean hasEnded() {
        return sessions.isOver();
    }

    @Override
    public boolean hasFailed() {
        return work.hasFailed();
    }

    @Override
    public Duration stopTimeout() {
        return stopTimeout;
    }
}
