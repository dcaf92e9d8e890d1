package io.incumbent.spring;

import io.incumbent.client.LeaderGate;
import java.nio.file.Path;
import java.util.Optional;
import org.springframework.context.SmartLifecycle;

/** Runs in the default phase, so the session attaches after the other components start and detaches before they stop. */
final class SessionLifecycle implements SmartLifecycle {

    private final LeaderGate gate = new LeaderGate();
    private final Optional<Path> socket;
    private volatile boolean running;

    SessionLifecycle(Optional<Path> socket) {
        this.socket = socket;
    }

    LeaderGate gate() {
        return gate;
    }

    @Override
    public void start() {
        gate.attach(socket);
        running = true;
    }

    @Override
    public void stop() {
        gate.close();
        running = false;
    }

    @Override
    public boolean isRunning() {
        return running;
    }
}
