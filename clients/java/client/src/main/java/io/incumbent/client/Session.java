package io.incumbent.client;

import java.nio.file.Path;
import java.util.Objects;
import java.util.Optional;

/**
 * Attaches this process to its local Incumbent instance, which lets at most one session of the group work at a time.
 *
 * <pre>{@code
 * Session session = Session.builder()
 *         .onStart(term -> engine.start(term))
 *         .onStop(term -> engine.stopAndWait())
 *         .attach();
 * Runtime.getRuntime().addShutdownHook(new Thread(session::close));
 * }</pre>
 *
 * <p>Callbacks never overlap, and every start is followed by a stop. The session reconnects automatically, and is
 * inactive whenever it is in doubt. Its threads are daemon threads. This class is thread-safe.
 */
public final class Session implements AutoCloseable {

    /** Empty if a framework has not opened its session yet. */
    private volatile Optional<SessionThread> thread = Optional.empty();

    private final ScheduledTasks tasks = new ScheduledTasks();

    Session() {}

    public static Builder builder() {
        return new Builder();
    }

    /**
     * Returns the term if work may go on right now. A handover waits only for the stop callback, so that callback must
     * also wait for any work that was started because of this result.
     */
    public Optional<Term> currentTerm() {
        return thread.flatMap(SessionThread::currentTerm);
    }

    /** Returns whether the instance responds, which makes this process a candidate. It is no permission to work. */
    public boolean isAttached() {
        return thread.filter(SessionThread::isAttached).isPresent();
    }

    /**
     * Stops the work, waits for the stop callback to return, and then detaches. An interrupt does not end the wait.
     *
     * <p>This method returns early if it is called from a callback, or when the work overruns its deadline. The session
     * then detaches in the background, still only after the stop callback has returned. The instance normally extends
     * the deadline for as long as the work takes to stop.
     *
     * <p>In a shutdown hook, active work counts as failed unless an OS signal began the shutdown. To exit on purpose,
     * close the session before you call {@link System#exit}.
     */
    @Override
    public void close() {
        if (thread.isPresent()) {
            thread.get().close();
        }
    }

    ScheduledTasks tasks() {
        return tasks;
    }

    /** Does nothing if the session is open. A closed session can be opened again. */
    synchronized void open(SessionSettings settings, Work.Callbacks callbacks) {
        if (thread.isEmpty() || thread.get().isClosing()) {
            thread = Optional.of(settings.newThread(callbacks, tasks));
            thread.ifPresent(SessionThread::open);
        }
    }

    /** Configures a session. Only {@link #onStop} is required. */
    public static final class Builder {

        private Optional<Path> socket = Optional.empty();
        private Optional<String> alwaysActive = Optional.empty();
        private TermCallback onStart = term -> {};
        private Optional<TermCallback> onStop = Optional.empty();

        private Builder() {}

        /** Sets the instance's socket. The default is the environment variable {@code INCUMBENT_APPLICATION_SOCKET}. */
        public Builder socket(Path path) {
            socket = Optional.of(path);
            return this;
        }

        /**
         * Sets whether the session is active without an instance, for development. Its term is then 0, and its
         * transactions are not fenced. The default is the environment variable
         * {@code INCUMBENT_APPLICATION_ALWAYS_ACTIVE}, or false.
         */
        public Builder alwaysActive(boolean enabled) {
            alwaysActive = Optional.of(Boolean.toString(enabled));
            return this;
        }

        /**
         * Sets the callback that starts the work. It should return promptly, because the stop callback cannot run until
         * it has. Alternatively, it can do the work itself for as long as {@link Term#isActive()} is true.
         *
         * <p>If it throws while the term is active, the stop callback runs, and the session reports the failure. It
         * gives up the term so that another replica can take over, and remains a candidate.
         */
        public Builder onStart(TermCallback callback) {
            onStart = Objects.requireNonNull(callback, "callback");
            return this;
        }

        /**
         * Sets the callback that stops the work and waits until it has ended. Returning confirms the stop, and another
         * replica may start immediately.
         *
         * <p>If it throws, the stop is not confirmed, and it is called again every second until it returns normally.
         */
        public Builder onStop(TermCallback callback) {
            onStop = Optional.of(callback);
            return this;
        }

        /**
         * Starts attaching in the background, and returns immediately. The instance does not have to be running.
         *
         * @throws IllegalStateException if no stop callback was set, if no socket is configured, or if an always-active
         *     session has one
         */
        public Session attach() {
            var callbacks = new Work.Callbacks(
                    onStart,
                    onStop.orElseThrow(() -> new IllegalStateException("The session has no stop callback, so a handover"
                            + " could not wait for the work to end. Call onStop before attach.")));
            var session = new Session();
            session.open(new SessionSettings(socket, alwaysActive), callbacks);
            return session;
        }
    }
}
