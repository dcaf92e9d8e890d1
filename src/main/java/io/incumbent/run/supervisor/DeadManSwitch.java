package io.incumbent.run.supervisor;

import io.incumbent.platform.os.KillPipe;
import io.incumbent.platform.os.OpenFileLimit;
import io.incumbent.platform.os.Processes;
import io.incumbent.platform.os.SystemCallException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.IntConsumer;

/**
 * Makes the kernel kill the program's process groups when the supervisor exits, even if Incumbent is killed at the same
 * time. It holds one {@link KillPipe} for each group. This class is not thread-safe.
 */
final class DeadManSwitch {

    private static final int MAX_GROUPS = 1024;

    /** The descriptors to leave free, because the supervisor needs some to list processes. */
    private static final int RESERVED_DESCRIPTORS = 32;

    private static final String CONSEQUENCE =
            " If Incumbent and incumbent-guard are killed at the same time, part of the program may keep running.";

    private final Map<Integer, KillPipe> pipesByGroup = new HashMap<>();
    private final Consumer<String> warnings;
    private final long maxGroups;
    private boolean reportedLimit;
    private boolean reportedFailure;

    DeadManSwitch(Consumer<String> warnings) {
        this.warnings = warnings;
        long maxPipes = (OpenFileLimit.current().hard() - RESERVED_DESCRIPTORS) / 2; // A pipe has two descriptors.
        this.maxGroups = Math.clamp(maxPipes, 1, MAX_GROUPS);
    }

    /**
     * Returns an action that arms a pipe for the group of the main process, on any thread. That process is unprotected
     * until then, so the pipe is opened in advance. If either step fails, {@link #arm} tries again and reports it.
     */
    static IntConsumer prepareForMainGroup() {
        try {
            var pipe = KillPipe.open();
            return group -> {
                try {
                    pipe.arm(group);
                } catch (SystemCallException _) {
                    // The next renewal tries again.
                }
            };
        } catch (SystemCallException _) {
            return _ -> {};
        }
    }

    /**
     * Arms the switch for the given process groups, and closes the pipes of groups that have exited. Each kind of
     * problem is reported once.
     *
     * @param groups in order of priority, in case there are too many
     */
    void arm(List<Integer> groups) {
        for (int group : List.copyOf(pipesByGroup.keySet())) {
            if (!groups.contains(group) && !Processes.canSignalGroup(group)) {
                Objects.requireNonNull(pipesByGroup.remove(group)).close();
            }
        }
        for (int group : groups) {
            if (!pipesByGroup.containsKey(group)) {
                openPipe(group);
            }
        }
    }

    private void openPipe(int group) {
        if (pipesByGroup.size() >= maxGroups) {
            if (!reportedLimit) {
                reportedLimit = true;
                warnings.accept("the program has more than " + maxGroups
                        + " process groups, which is the limit of the kill switch." + CONSEQUENCE);
            }
            return;
        }
        try {
            var pipe = KillPipe.open();
            pipe.arm(group);
            pipesByGroup.put(group, pipe);
        } catch (SystemCallException e) {
            // A group that has exited since it was listed needs no pipe.
            if (!reportedFailure && Processes.canSignalGroup(group)) {
                reportedFailure = true;
                warnings.accept("the kill switch is not armed for process group " + group + ": " + e.getMessage() + "."
                        + CONSEQUENCE);
            }
        }
    }
}
