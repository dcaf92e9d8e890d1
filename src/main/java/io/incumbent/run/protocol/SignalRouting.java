package io.incumbent.run.protocol;

import io.incumbent.run.protocol.Program.Daemon;
import io.incumbent.run.protocol.Program.Detaching;
import io.incumbent.run.protocol.Program.Finished;
import io.incumbent.run.protocol.Program.Foreground;
import io.incumbent.run.protocol.Program.Lingering;
import io.incumbent.run.protocol.Program.Spawning;
import java.util.ArrayList;
import java.util.List;

/** Decides which of the program's processes receive an OS signal. */
final class SignalRouting {

    private SignalRouting() {}

    static Step onSpawned(State next, Program previous, int pid) {
        var commands = new ArrayList<Command>();
        commands.add(new Command.ArmDeadManSwitch());
        if (previous instanceof Spawning(var pendingSignals)) {
            for (int number : pendingSignals) {
                commands.add(new Command.SignalProcess(pid, number));
            }
        }
        return new Step(next, List.copyOf(commands));
    }

    static Step forward(State next, Program program, int number) {
        return switch (program) {
            case Spawning _ -> Step.to(next); // The signal is pending until the main process exists.
            case Foreground(var pid) -> Step.to(next, new Command.SignalProcess(pid, number));
            case Detaching _, Daemon _, Lingering _, Finished _ -> Step.to(next, new Command.SignalChildren(number));
        };
    }

    static Step sigterm(State.Terminating next, KillMode mode) {
        boolean mixed = mode == KillMode.MIXED;
        return switch (next.program()) {
            case Spawning _ -> Step.to(next); // The main process receives SIGTERM as soon as it exists.
            case Foreground(var pid) ->
                Step.to(next, mixed ? new Command.TerminateMain(pid) : new Command.TerminateAll());
            case Detaching _, Daemon _, Lingering _, Finished _ ->
                Step.to(next, mixed ? new Command.TerminateOrphans() : new Command.TerminateAll());
        };
    }
}
