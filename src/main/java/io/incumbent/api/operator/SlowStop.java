package io.incumbent.api.operator;

import io.incumbent.platform.logging.Coded;

/** How the former leader's work has delayed a handover. */
enum SlowStop implements Coded {
    STOPPING("The leader's work is still stopping. The handover waits for an application session that responds."
            + " If its work is stuck, kill the application, or repeat the command with --force."),
    OVERRAN("The former leader's work did not stop within the time limit. If it was a program, it was killed. If it was"
            + " an application session, it may still be working, and only fencing protects against its writes.");

    private final String warning;

    SlowStop(String warning) {
        this.warning = warning;
    }

    String warning() {
        return warning;
    }
}
