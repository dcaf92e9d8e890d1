package io.incumbent.demo;

import io.incumbent.demo.TerminalOutput.Tone;
import io.incumbent.platform.time.Deadline;
import io.incumbent.process.LeadershipClient;
import io.incumbent.process.LeadershipView;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.HashSet;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * Stops PostgreSQL for longer than the TTL whenever the user creates a trigger file, and reports the group's status.
 * The demo restarts the server itself, so an interrupted command cannot leave it stopped.
 */
final class DatabaseOutage implements AutoCloseable {

    private static final Duration POLL_INTERVAL = Duration.ofMillis(250);

    private final DemoProcesses processes;
    private final LeadershipTracker tracker;
    private final TerminalOutput output;
    private final DemoOptions options;
    /** A status request can wait for a query to time out. */
    private final LeadershipClient client = new LeadershipClient(Duration.ofSeconds(5));

    private final CountDownLatch closed = new CountDownLatch(1);
    private final Thread thread = Thread.ofVirtual().name("database-outage").unstarted(this::run);
    private String lastMessage = "";
    private boolean recovered = true;

    DatabaseOutage(DemoProcesses processes, LeadershipTracker tracker, TerminalOutput output, DemoOptions options) {
        this.processes = processes;
        this.tracker = tracker;
        this.output = output;
        this.options = options;
    }

    void start() {
        thread.start();
    }

    private void run() {
        try {
            while (staysOpenFor(POLL_INTERVAL)) {
                if (Files.deleteIfExists(processes.outageTrigger()) && awaitRideThrough()) {
                    interruptPostgres();
                } else if (!recovered) {
                    reportStatus();
                }
            }
        } catch (IOException | IllegalStateException e) {
            output.event(Tone.BAD, "Cannot restart PostgreSQL: " + e.getMessage());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Waits until the group has recovered from the user's previous command. Returns false if the demo ends first. */
    private boolean awaitRideThrough() throws InterruptedException {
        if (!options.ridesThroughDatabaseOutage()) {
            return true;
        }
        var reported = new HashSet<String>();
        for (var obstacle = findObstacle(); obstacle.isPresent(); obstacle = findObstacle()) {
            if (reported.add(obstacle.get())) {
                output.event(Tone.WARN, "PostgreSQL  stops once the leader can ride through. " + obstacle.get());
            }
            if (!staysOpenFor(POLL_INTERVAL)) {
                return false;
            }
        }
        return true;
    }

    private Optional<String> findObstacle() {
        var status = tracker.leader()
                .flatMap(number -> client.getJson(processes.instance(number).httpPort(), "/status"))
                .filter(it -> it.hasNonNull("rideThrough"));
        if (status.isEmpty()) {
            return Optional.of("There is no leader.");
        }
        if (!status.get().at("/rideThrough/available").asBoolean()) {
            return Optional.of(status.get().at("/rideThrough/reason").asText());
        }
        // The leader notices a killed standby only after a missed heartbeat.
        var responding = processes.instanceNumbers().stream()
                .flatMap(number -> client.leadership(processes.instance(number).httpPort()).stream())
                .map(LeadershipView::instance)
                .toList();
        boolean allRespond = responding.size() == processes.size()
                && status.get()
                        .path("instances")
                        .valueStream()
                        .filter(it -> it.path("mayTakeOver").asBoolean())
                        .allMatch(it -> responding.contains(it.path("instance").asText()));
        return allRespond ? Optional.empty() : Optional.of("An instance is not responding.");
    }

    private void interruptPostgres() throws InterruptedException {
        var duration = options.outageDuration();
        processes.postgres().stop();
        output.event(
                Tone.WARN,
                "PostgreSQL  is stopped for %d s; the sender retries its signals until then"
                        .formatted(duration.toSeconds()));
        var end = Deadline.after(duration, System.nanoTime());
        while (!end.hasPassed(System.nanoTime()) && staysOpenFor(POLL_INTERVAL)) {
            reportStatus();
        }
        processes.postgres().startAgain();
        output.event(Tone.GOOD, "PostgreSQL  is running again");
    }

    /** Prints the status if it has changed. */
    private void reportStatus() {
        int number = tracker.leader().orElse(1);
        client.getJson(processes.instance(number).httpPort(), "/status").ifPresent(status -> {
            var state = status.path("state").asText();
            var term = status.at("/leader/term");
            var message = "reports %s%s: %s"
                    .formatted(
                            state,
                            term.isNumber() ? " in term " + term : "",
                            status.path("title").asText());
            // The leader may reconnect first, in which case it reports no standby until one has reconnected too.
            recovered = state.equals(processes.size() == 1 ? "no_standby" : "healthy");
            if (!message.equals(lastMessage)) {
                lastMessage = message;
                output.event(recovered ? Tone.GOOD : Tone.WARN, number, message);
            }
        });
    }

    private boolean staysOpenFor(Duration time) throws InterruptedException {
        return !closed.await(time.toNanos(), TimeUnit.NANOSECONDS);
    }

    /** Ends an outage early, so that the remaining signals can be delivered and the history can be read. */
    @Override
    public void close() {
        closed.countDown();
        try {
            thread.join();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        client.close();
    }
}
