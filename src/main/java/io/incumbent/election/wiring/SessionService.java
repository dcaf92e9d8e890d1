package io.incumbent.election.wiring;

import io.incumbent.election.StopLimit;
import io.incumbent.election.TermWork;
import io.incumbent.election.eligibility.ApplicationConfig;
import io.incumbent.election.session.SessionSocket;
import io.incumbent.election.session.Sessions;
import io.incumbent.election.wiring.ElectionFactory.ElectionComponents;
import jakarta.inject.Singleton;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** Serves application sessions. It does nothing unless {@code incumbent.application.socket} is set. */
@Singleton
public final class SessionService implements TermWork {

    private final Optional<Sessions> sessions;
    private final Optional<Path> path;
    private volatile Optional<SessionSocket> socket = Optional.empty();

    SessionService(ElectionComponents election, ApplicationConfig config) {
        this.sessions = election.sessions();
        this.path = config.socket();
    }

    /** Starts listening. Applications can attach before the instance has joined the election. */
    public void start() {
        socket = sessions.map(it -> SessionSocket.open(path.orElseThrow(), it));
    }

    @Override
    public Optional<CompletionStage<?>> drain(StopLimit limit) throws InterruptedException {
        return sessions.isPresent() ? sessions.get().drain(limit) : Optional.empty();
    }

    /** See {@link Sessions#confirmStarts}. */
    public void confirmStarts() {
        sessions.ifPresent(Sessions::confirmStarts);
    }

    /** See {@link Sessions#isOver}. */
    public boolean isOver() {
        return sessions.filter(Sessions::isOver).isPresent();
    }

    @Override
    public void resume() {
        sessions.ifPresent(Sessions::resume);
    }

    /** See {@link Sessions#stopWaiting}. */
    public void stopWaiting() {
        sessions.ifPresent(Sessions::stopWaiting);
    }

    public void stop() throws InterruptedException {
        if (socket.isPresent()) {
            socket.get().close();
        }
    }
}
