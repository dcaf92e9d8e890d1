package io.incumbent.election.simulation;

import io.incumbent.election.session.Sessions;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/** A connection to an instance's session socket. Messages are delayed, but never lost or reordered. */
final class SimulatedSocket implements Sessions.Connection {

    private static final long MAX_DELAY_NANOS = 2_000_000;

    private final Simulation simulation;
    private final RandomGenerator random;
    private final SimulatedInstance instance;
    private final SimulatedApplication application;
    private final Sessions sessions;
    private final Queue<Runnable> toInstance = new ArrayDeque<>();
    private final Queue<Runnable> toApplication = new ArrayDeque<>();
    private final long id;
    private String latestRequest = "";

    SimulatedSocket(
            Simulation simulation,
            RandomGenerator random,
            SimulatedInstance instance,
            SimulatedApplication application) {
        this.simulation = simulation;
        this.random = random;
        this.instance = instance;
        this.application = application;
        this.sessions = instance.sessions().orElseThrow();
        this.id = sessions.open(this);
    }

    boolean leadsTo(SimulatedInstance candidate) {
        return instance == candidate;
    }

    SimulatedInstance instance() {
        return instance;
    }

    String latestRequest() {
        return latestRequest;
    }

    void sendToInstance(String line) {
        latestRequest = line;
        transmit(toInstance, instance::deliver, () -> sessions.onLine(id, line));
    }

    void closeByClient() {
        transmit(toInstance, instance::deliver, () -> sessions.onClosedByClient(id));
    }

    @Override
    public boolean send(String line) {
        transmit(toApplication, application::deliver, () -> application.onLine(this, line));
        return true;
    }

    @Override
    public void close() {
        transmit(toApplication, application::deliver, () -> application.onClosed(this));
    }

    private void transmit(Queue<Runnable> direction, Consumer<Runnable> receiver, Runnable message) {
        direction.add(message);
        simulation
                .scheduler()
                .after(
                        random.nextLong(MAX_DELAY_NANOS),
                        () -> receiver.accept(() -> direction.remove().run()));
    }
}
