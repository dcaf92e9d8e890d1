package io.incumbent.election.session;

import io.incumbent.election.StopLimit;
import io.incumbent.election.Term;
import io.incumbent.platform.time.Deadline;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * Plays a client against the instance's parser, state machine and formatter, and lists the responses for the
 * compatibility baseline. When the protocol gains a message, add a step that uses it.
 */
public final class SessionEntries {

    private static final Duration PERIOD = Duration.ofSeconds(8);

    private final Set<String> entries = new TreeSet<>();
    private final SessionMachine machine = new SessionMachine("orders", PERIOD, Duration.ofSeconds(10));
    private long now;
    private SessionState state = SessionState.INITIAL;
    private Optional<SessionMachine.Held> held = Optional.empty();

    private SessionEntries() {}

    public static Set<String> collect() {
        var collector = new SessionEntries();
        collector.play();
        return collector.entries;
    }

    private void play() {
        send("new connection", 1, "ATTACH 1");
        send("standby", 1, "IDLE");
        renew();
        apply("elected", new SessionEvent.Tick());
        send("leader", 1, "IDLE");
        send("leader", 1, "WORKING 7");
        now += SessionMachine.RESTART_INTERVAL.toNanos();
        renew();
        send("leader", 1, "STOPPING 7");
        send("stopped", 1, "IDLE");

        send("second session", 2, "ATTACH 1");
        send("second session", 2, "IDLE");
        send("second session", 2, "WORKING 7");
        send("second session", 2, "UNKNOWN");

        apply("handover", new SessionEvent.DrainRequested(StopLimit.INTERRUPT));
        send("handover", 1, "WORKING 7");
        send("handover", 1, "STOPPING 7");
        send("handover", 1, "IDLE");

        apply("resumed", new SessionEvent.Resumed());
        send("resumed", 1, "IDLE");
        send("resumed", 1, "FAILING 7");
        send("resumed", 1, "FAILED 7");

        send("new connection", 3, "IDLE");
        send("new connection", 4, "ATTACH 0");
    }

    private void renew() {
        held = Optional.of(new SessionMachine.Held(new Term(7), Deadline.after(Duration.ofMillis(7985), now)));
    }

    private void send(String situation, long session, String line) {
        apply(situation + ": " + line, new SessionEvent.Received(session, Request.parse(line)));
    }

    private void apply(String cause, SessionEvent event) {
        var step = machine.step(state, event, held, now);
        state = step.state();
        for (var command : step.commands()) {
            if (command instanceof SessionCommand.Send send) {
                // Each prefix is an entry, because a line may gain fields at its end. The text of an error may change.
                var fields = List.of(send.response().line(Optional.of("public")).split(" ", -1));
                int stableFields = send.response() instanceof Response.Rejected ? 1 : fields.size();
                for (int count = 1; count <= stableFields; count++) {
                    entries.add(cause + " -> " + String.join(" ", fields.subList(0, count)));
                }
            }
        }
    }
}
