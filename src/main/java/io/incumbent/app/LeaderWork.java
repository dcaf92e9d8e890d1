package io.incumbent.app;

import io.incumbent.election.StopLimit;
import io.incumbent.election.TermWork;
import io.incumbent.election.wiring.SessionService;
import io.incumbent.proxy.ProxyService;
import io.incumbent.run.ProgramLoop;
import io.incumbent.run.cron.CronWork;
import io.incumbent.webhook.dispatch.DispatchService;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * The work to drain before a handover. Deliveries and proxied requests finish first, in the term in which they
 * started. The program, the jobs or the attached application stop afterward, because it may be their target.
 */
record LeaderWork(
        DispatchService dispatch,
        ProxyService proxy,
        Optional<ProgramLoop> program,
        Optional<CronWork> cron,
        SessionService sessions)
        implements TermWork {

    /** A program is killed at its stop timeout, so only jobs and sessions make the handover wait. */
    @Override
    public Optional<CompletionStage<?>> drain(StopLimit limit) throws InterruptedException {
        var busy = cron.flatMap(jobs -> jobs.awaitQuiet(limit));
        if (busy.isPresent()) {
            return busy;
        }
        drainTrafficAndProgram();
        var overdue = cron.isPresent() ? cron.get().drain(limit) : sessions.drain(limit);
        if (overdue.isPresent()) {
            resumeTraffic(); // The handover waits for the work, which may take arbitrarily long.
        }
        return overdue;
    }

    private void drainTrafficAndProgram() throws InterruptedException {
        proxy.awaitOpenRequests(); // Deliveries and new requests continue meanwhile.
        if (program.isPresent() && program.get().isUnhealthy()) {
            program.get().drain(); // A hung program would make each of the following waits last until its timeout.
        }
        // If no session can work in this term anymore, stop waiting for deliveries, because no other replica of the
        // application can work until the term is released.
        dispatch.pause(sessions::isOver);
        proxy.drain();
        if (program.isPresent()) {
            program.get().drain();
        }
    }

    @Override
    public void resume() {
        sessions.resume();
        program.ifPresent(ProgramLoop::resume);
        cron.ifPresent(CronWork::resume);
        resumeTraffic();
    }

    private void resumeTraffic() {
        proxy.resume();
        dispatch.resume();
    }
}
