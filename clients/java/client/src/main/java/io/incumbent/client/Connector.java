package io.incumbent.client;

import java.io.IOException;
import java.lang.System.Logger.Level;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** Gets terms from the instance. It reconnects, and never closes a connection while work may run. */
final class Connector extends SessionThread {

    private static final Duration RECONNECT_DELAY = Duration.ofMillis(100);

    /** All connectors of this process whose thread is running. */
    private static final Set<Connector> OPEN = ConcurrentHashMap.newKeySet();

    private final Path socket;
    private final ScheduledTasks tasks;

    /** The causes of the current outage, without numbers, which could differ on every attempt. */
    private final Set<String> loggedCauses = new HashSet<>();

    private volatile Optional<LineChannel> channel = Optional.empty();
    private volatile boolean attached;

    Connector(Path socket, Work.Callbacks callbacks, ScheduledTasks tasks) {
        super(callbacks);
        this.socket = socket;
        this.tasks = tasks;
    }

    @Override
    void open() {
        OPEN.add(this);
        if (OPEN.stream().anyMatch(this::competesWith)) {
            Log.log(
                    Level.WARNING,
                    "This process already has a session on " + socket + ", and only one of them will work at a time."
                            + " Start all work from one session, or give independent work its own group and socket."
                            + " In Spring Boot and Quarkus, inject the Session and observe TermStarted and"
                            + " TermStopping.");
        }
        super.open();
    }

    @Override
    boolean isAttached() {
        return attached;
    }

    @Override
    void run() {
        warmUp();
        while (!isClosing()) {
            var delay = RECONNECT_DELAY;
            try (var opened = new LineChannel()) {
                channel = Optional.of(opened);
                opened.connect(socket);
                if (converse(new Conversation(opened, this, this::onAttached, tasks))) {
                    delay = RESTART_DELAY; // This also lets another replica take over.
                }
            } catch (IOException | RuntimeException | Error e) {
                onOutage(e);
            }
            if (attached) {
                attached = false;
                Log.log(Level.INFO, "Detached from Incumbent at " + socket);
            }
            pauseUnlessClosing(delay);
        }
        OPEN.remove(this);
    }

    @Override
    void wakeUp() {
        if (channel.isPresent()) {
            channel.get().wakeUp();
        }
        super.wakeUp();
    }

    /** Returns, or throws, only after the work has ended. The result is whether a failure is unreported. */
    private boolean converse(Conversation conversation) {
        try {
            conversation.run();
        } catch (IOException | RuntimeException | Error e) {
            signalStop(StopCause.DISCONNECTED);
            onOutage(e);
        } finally {
            awaitWorkEnded();
        }
        conversation.sendLastRequest();
        return conversation.hasUnreportedFailure();
    }

    private boolean competesWith(Connector other) {
        try {
            return !other.equals(this)
                    && !other.isClosing()
                    && socket.toFile()
                            .getCanonicalFile()
                            .equals(other.socket.toFile().getCanonicalFile());
        } catch (IOException e) {
            return socket.equals(other.socket);
        }
    }

    private void onAttached(String group) {
        if (!attached) {
            attached = true;
            loggedCauses.clear();
            Log.log(Level.INFO, "Attached to Incumbent at " + socket + " in group " + group);
        }
    }

    private void onOutage(Throwable cause) {
        attached = false;
        if (loggedCauses.add(cause.toString().replaceAll("[0-9]+", ""))) {
            Log.log(
                    Level.WARNING,
                    "No session with Incumbent at " + socket + " (" + cause + "). This process stays inactive and"
                            + " keeps retrying. Check that the instance is running, that its"
                            + " incumbent.application.socket is this path, and that this user can write to it.");
        }
    }
}
