package io.incumbent.election.simulation;

import io.incumbent.election.protocol.Command;
import io.incumbent.election.protocol.Event;
import io.incumbent.election.protocol.Role;
import io.incumbent.election.protocol.Step;
import java.io.PrintStream;
import java.util.Locale;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Prints a human-readable log of a run. Tracing is enabled only when a seed is replayed, so lines are built lazily. */
final class Trace {

    static final Trace SILENT = new Trace(null);

    private final @Nullable PrintStream out;
    private String lastStoreState = "";

    Trace(@Nullable PrintStream out) {
        this.out = out;
    }

    void print(long now, String actor, Supplier<String> message) {
        if (out != null) {
            out.printf(Locale.ROOT, "%11.6f  %-10s %s%n", now / 1e9, actor, message.get());
        }
    }

    /** Formats one step of an instance: the event, the role transition, and the resulting commands. */
    static String formatStep(Role before, Event event, Step step, long now) {
        var previousRole = before.getClass().getSimpleName();
        var transition =
                before.getClass() == step.role().getClass() ? previousRole : previousRole + " -> " + step.role();
        var commands = step.commands().stream().map(Command::toString).collect(Collectors.joining(", "));
        return TraceFormat.of(event + " | " + transition + (commands.isEmpty() ? "" : " | " + commands), now);
    }

    /** Prints the contents of both stores if they have changed since the last call. */
    void printStores(long now, LeaseModes.Mode mode, SimulatedStores stores) {
        if (out != null) {
            var inRedis = stores.lease(SimulatedNetwork.Store.REDIS);
            var inPostgresql = stores.lease(SimulatedNetwork.Store.POSTGRESQL);
            var leases = switch (mode) {
                case REDIS -> "lease " + inRedis;
                case POSTGRESQL -> "lease " + inPostgresql;
                case SWITCHING -> "redis lease " + inRedis + "   postgresql lease " + inPostgresql;
            };
            var state = leases + "   postgresql " + stores.leadershipStore();
            if (!state.equals(lastStoreState)) {
                lastStoreState = state;
                print(now, "stores", () -> state);
            }
        }
    }
}
