package io.incumbent.election.status;

import io.incumbent.election.status.GroupStatus.State;
import java.util.Locale;
import java.util.Optional;

/**
 * The state of a group and the text that explains it.
 *
 * @param action what an operator should do, or empty if nothing needs to be done
 * @param runbook the name of the alert whose runbook applies
 */
record Summary(State state, String title, String reason, Optional<String> action, Optional<String> runbook) {

    Summary(State state, String title, String reason) {
        this(state, title, reason, Optional.empty(), Optional.empty());
    }

    Summary withReasonSuffix(String suffix) {
        return new Summary(state, title, reason + suffix, action, runbook);
    }

    Summary withAction(String action) {
        return new Summary(state, title, reason, Optional.of(action), runbook);
    }

    Summary withRunbook(String runbook) {
        return new Summary(state, title, reason, action, Optional.of(runbook));
    }

    /** Returns the location of the runbook relative to the repository, as in the alerting rules. */
    Optional<String> runbookUrl() {
        return runbook.map(alert -> "docs/runbooks.md#" + alert.toLowerCase(Locale.ROOT));
    }
}
