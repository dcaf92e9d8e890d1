package io.incumbent.demo;

import static io.incumbent.demo.TerminalOutput.seconds;

import io.incumbent.demo.TerminalOutput.Tone;
import io.incumbent.platform.time.Deadline;
import io.incumbent.process.LeadershipView;
import java.io.IOException;
import java.time.Duration;
import java.util.Iterator;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Monitors the election, prints changes, and restarts instances that have exited. Not thread-safe. */
final class DemoLoop {

    private static final Duration RESTART_DELAY = Duration.ofSeconds(3);
    private static final Duration UNRESPONSIVE_TIMEOUT = Duration.ofSeconds(1);
    /** A process that an OS signal terminates exits with this value plus the signal number. */
    private static final int SIGNAL_EXIT_BASE = 128;

    private static final int SIGKILL = 9;
    private static final int SIGTERM = 15;

    /** The state that was last reported for an instance. */
    private enum InstanceState {
        STARTING,
        RESPONSIVE,
        UNVERIFIED,
        UNRESPONSIVE,
        EXITED
    }

    private final DemoProcesses processes;
    private final LeadershipPoller poller;
    private final TerminalOutput output;
    private final LeadershipTracker tracker = new LeadershipTracker();
    private final Map<Integer, InstanceState> states = new TreeMap<>();
    private final Map<Integer, Long> lastResponseAt = new TreeMap<>();
    private final Map<Integer, Deadline> restartDeadlines = new TreeMap<>();
    private Optional<Integer> failedInstance = Optional.empty();
    private boolean killHintsEnabled;

    DemoLoop(DemoProcesses processes, LeadershipPoller poller, TerminalOutput output) {
        this.processes = processes;
        this.poller = poller;
        this.output = output;
    }

    LeadershipTracker tracker() {
        return tracker;
    }

    void start(int number) throws IOException {
        boolean isFirstStart = states.put(number, InstanceState.STARTING) == null;
        var instance = processes.start(number);
        poller.watch(number, instance);
        if (isFirstStart) {
            poller.startPolling(number, instance.httpPort());
        }
    }

    /** Runs one iteration: handles the next event, if any, and restarts the instances that are due. */
    void runOnce() throws InterruptedException, IOException {
        var next = poller.next();
        if (next.isPresent()) {
            switch (next.get()) {
                case DemoEvent.Polled(var number, var view, var sentAt, var receivedAt) ->
                    view.ifPresentOrElse(
                            seen -> onResponse(number, seen, sentAt, receivedAt),
                            () -> onPollFailure(number, receivedAt));
                case DemoEvent.Exited(var number, var pid, var exitCode) -> onExit(number, pid, exitCode);
            }
        }
        restartDueInstances(System.nanoTime());
    }

    /** Returns the number of an instance that exited before its first response, if there is one. */
    Optional<Integer> findFailedInstance() {
        return failedInstance;
    }

    /** Enables printing the PID and port of each new leader. The initial instructions cover only the first leader. */
    void enableKillHints() {
        killHintsEnabled = true;
    }

    /** Returns whether all instances have finished starting. */
    boolean allStarted() {
        return states.values().stream().noneMatch(state -> state == InstanceState.STARTING);
    }

    private void onResponse(int number, LeadershipView view, long sentAt, long receivedAt) {
        if (states.get(number) == InstanceState.EXITED) {
            return; // This response was still in flight when the process exited.
        }
        lastResponseAt.put(number, receivedAt);
        switch (view.role()) {
            case LEADER -> transitionTo(number, InstanceState.RESPONSIVE, "");
            case FOLLOWER -> transitionTo(number, InstanceState.RESPONSIVE, "is a standby; ID " + view.instance());
            case UNVERIFIED ->
                transitionTo(
                        number,
                        InstanceState.UNVERIFIED,
                        "is unverified: its leadership validity period expired, so it stopped acting as the leader");
            case CANDIDATE, STOPPED -> {
                // These states are transient and not worth reporting.
            }
        }
        tracker.onResponse(number, view, sentAt, receivedAt).ifPresent(change -> report(change, view));
    }

    private void transitionTo(int number, InstanceState state, String message) {
        if (states.put(number, state) != state && !message.isEmpty()) {
            output.event(state == InstanceState.UNVERIFIED ? Tone.WARN : Tone.PLAIN, number, message);
        }
    }

    private void onPollFailure(int number, long now) {
        var last = Optional.ofNullable(lastResponseAt.get(number));
        if (states.get(number) == InstanceState.RESPONSIVE
                && last.isPresent()
                && now - last.get() > UNRESPONSIVE_TIMEOUT.toNanos()) {
            boolean wasLeader = tracker.onUnresponsive(number).isPresent();
            states.put(number, InstanceState.UNRESPONSIVE);
            output.event(Tone.WARN, number, "stopped responding" + (wasLeader ? " while it was the leader" : ""));
        }
    }

    private void onExit(int number, long pid, int exitCode) {
        var cause = switch (exitCode) {
            case SIGNAL_EXIT_BASE + SIGKILL -> "was killed (SIGKILL)";
            case SIGNAL_EXIT_BASE + SIGTERM -> "was stopped (SIGTERM)";
            default -> "exited with code %d".formatted(exitCode);
        };
        var leaderSuffix = tracker.onUnresponsive(number)
                .map(_ -> " while it was the leader")
                .orElse("");
        if (states.put(number, InstanceState.EXITED) == InstanceState.STARTING) {
            failedInstance = Optional.of(number);
        }
        restartDeadlines.put(number, Deadline.after(RESTART_DELAY, System.nanoTime()));
        output.event(
                Tone.WARN,
                number,
                "%s%s; PID %d; restarting in %d s".formatted(cause, leaderSuffix, pid, RESTART_DELAY.toSeconds()));
    }

    private void restartDueInstances(long now) throws IOException {
        for (Iterator<Map.Entry<Integer, Deadline>> iterator =
                        restartDeadlines.entrySet().iterator();
                iterator.hasNext(); ) {
            var restart = iterator.next();
            if (restart.getValue().hasPassed(now)) {
                iterator.remove();
                start(restart.getKey());
                output.event(
                        Tone.DIM,
                        restart.getKey(),
                        "is restarting with a new ID; PID "
                                + processes.instance(restart.getKey()).pid());
            }
        }
    }

    private void report(LeadershipChange change, LeadershipView view) {
        switch (change) {
            case LeadershipChange.Gained(var number, var term, var timeWithoutLeader) -> {
                var gap = timeWithoutLeader
                        .map(time -> "; no leader was observed for %s".formatted(seconds(time)))
                        .orElse("");
                output.event(
                        Tone.GOOD, number, "is the leader (term %d); ID %s%s".formatted(term, view.instance(), gap));
                if (killHintsEnabled) {
                    printKillHint(number);
                }
            }
            case LeadershipChange.Resumed(var number, var term, var timeWithoutLeader) ->
                output.event(
                        Tone.GOOD,
                        number,
                        "is the leader again (still term %d) after %s".formatted(term, seconds(timeWithoutLeader)));
            case LeadershipChange.Lost(var number, var term) ->
                output.event(Tone.WARN, number, "is no longer the leader (term %d)".formatted(term));
            case LeadershipChange.TwoLeaders(var number, var term, var other, var otherTerm) ->
                output.event(
                        Tone.BAD,
                        "TWO LEADERS: instance %d (term %d) and instance %d (term %d). This is a bug."
                                .formatted(number, term, other, otherTerm));
        }
    }

    private void printKillHint(int leader) {
        var instance = processes.instance(leader);
        output.line(
                Tone.DIM, "%14sSignals now go to port %d. To kill the new leader:".formatted("", instance.httpPort()));
        output.line("%14skill -9 %d".formatted("", instance.pid()));
    }
}
