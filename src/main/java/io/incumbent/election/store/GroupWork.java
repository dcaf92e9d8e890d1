package io.incumbent.election.store;

import io.incumbent.election.WorkKind;
import java.util.Map;

/**
 * The kinds of work in a group, as one instance sees them. An instance <em>lacks work</em> if it has neither a program
 * nor a session socket while a live member has one, so that the group's work would stop under its leadership. A job and
 * an instance of an earlier release neither lack work nor cause another instance to lack it.
 *
 * @param others the other instances that have a recent heartbeat and are not shutting down, eligible or not
 */
public record GroupWork(WorkKind own, Map<String, WorkKind> others) {

    public static final GroupWork UNKNOWN = new GroupWork(WorkKind.UNKNOWN, Map.of());

    public WorkKind kindOf(String instance) {
        return others.getOrDefault(instance, WorkKind.UNKNOWN);
    }

    public boolean lacksWork(String instance) {
        return lacksWork(kindOf(instance));
    }

    public boolean selfLacksWork() {
        return lacksWork(own);
    }

    private boolean lacksWork(WorkKind kind) {
        return kind == WorkKind.NONE
                && (own.isContinuous() || others.values().stream().anyMatch(WorkKind::isContinuous));
    }

    /** Returns whether a handover to the instance would stop work that this instance could continue. */
    public boolean wouldStopWork(String successor) {
        return lacksWork(successor) && !selfLacksWork();
    }
}
