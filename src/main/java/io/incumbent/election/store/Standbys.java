package io.incumbent.election.store;

import io.incumbent.election.RecentFailures;
import java.util.List;
import java.util.Map;

/**
 * The instances that could succeed the leader.
 *
 * @param confirmed the instances that responded to the leader, most recent first. They can reach both stores and are
 *     participating in the election.
 * @param alive all instances that could take over according to their last heartbeat, which may be out of date
 * @param priorities the priority of each instance, except for instances of a release that has no priorities
 * @param failures the failures of each instance that has any
 */
public record Standbys(
        List<String> confirmed,
        List<String> alive,
        Map<String, Integer> priorities,
        Map<String, RecentFailures> failures) {

    public Rank rankOf(String instance) {
        return new Rank(priorities.getOrDefault(instance, 0), failures.getOrDefault(instance, RecentFailures.NONE));
    }

    /** Returns whether an instance understands numbered handover messages, which were introduced with priorities. */
    public boolean supportsPreparation(String instance) {
        return priorities.containsKey(instance);
    }
}
