package io.incumbent.client;

import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Function;

/** Selects the source of a session's terms. An empty setting defaults to its environment variable. */
record SessionSettings(Optional<Path> socket, Optional<String> alwaysActive) {

    private static final String SOCKET_VARIABLE = "INCUMBENT_APPLICATION_SOCKET";
    private static final String ALWAYS_ACTIVE_VARIABLE = "INCUMBENT_APPLICATION_ALWAYS_ACTIVE";

    static SessionSettings fromProperties(Function<String, Optional<String>> properties) {
        return new SessionSettings(
                unlessBlank(properties.apply("incumbent.application.socket")).map(Path::of),
                unlessBlank(properties.apply("incumbent.application.always-active")));
    }

    boolean isEmpty() {
        return path().isEmpty() && !isAlwaysActive();
    }

    /** @throws IllegalStateException unless exactly one of the settings is present */
    SessionThread newThread(Work.Callbacks callbacks, ScheduledTasks tasks) {
        var path = path();
        if (isAlwaysActive()) {
            if (path.isPresent()) {
                throw new IllegalStateException(
                        "The always-active mode (" + ALWAYS_ACTIVE_VARIABLE + ") is on, but the socket "
                                + path.get() + " is also configured (" + SOCKET_VARIABLE
                                + "). The mode would make every replica active."
                                + " Turn it off in production, or unset the socket for development.");
            }
            return new AlwaysActive(callbacks);
        }
        if (path.isEmpty()) {
            throw new IllegalStateException("No Incumbent socket is configured, so this process could never become"
                    + " active. Set " + SOCKET_VARIABLE + " to the instance's incumbent.application.socket. For"
                    + " development and tests without an instance, set " + ALWAYS_ACTIVE_VARIABLE + "=true, or the"
                    + " application property incumbent.application.always-active in Spring Boot and Quarkus.");
        }
        return new Connector(path.get(), callbacks, tasks);
    }

    private Optional<Path> path() {
        return socket.or(() -> variable(SOCKET_VARIABLE).map(Path::of));
    }

    private boolean isAlwaysActive() {
        var value = alwaysActive
                .or(() -> variable(ALWAYS_ACTIVE_VARIABLE))
                .orElse("false")
                .strip();
        if (!value.matches("(?i)true|false")) {
            throw new IllegalStateException("The always-active setting (" + ALWAYS_ACTIVE_VARIABLE
                    + ") must be true or false, but it is \"" + value + "\".");
        }
        return Boolean.parseBoolean(value);
    }

    private static Optional<String> variable(String name) {
        return unlessBlank(Optional.ofNullable(System.getenv(name)));
    }

    private static Optional<String> unlessBlank(Optional<String> value) {
        return value.filter(it -> !it.isBlank());
    }
}
