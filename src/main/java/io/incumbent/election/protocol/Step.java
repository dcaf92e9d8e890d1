package io.incumbent.election.protocol;

import java.util.List;
import java.util.stream.Stream;

/** The result of applying one event: the new role and the commands to execute, in order. */
public record Step(Role role, List<Command> commands) {

    static Step to(Role role, Command... commands) {
        return new Step(role, List.of(commands));
    }

    /** Returns the role of the next step, with the commands of both steps. */
    Step followedBy(Step next) {
        return new Step(
                next.role,
                Stream.concat(commands.stream(), next.commands.stream()).toList());
    }
}
