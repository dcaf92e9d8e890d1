package io.incumbent.election.protocol;

import io.incumbent.election.protocol.Event.Member;
import io.incumbent.platform.time.Deadline;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * The instances whose consent a leader needs. An instance counts as gone once it has been <em>silent</em>, that is,
 * without a new heartbeat, for too long. No instance can send a heartbeat during an outage, so silence counts only
 * while the leader's own polls and renewals succeed.
 *
 * @param sightings also includes instances that are gone, so that an old heartbeat does not make them known again
 * @param departed the instances that have announced a permanent stop, remembered in case Redis loses the announcement
 * @param lastPollAt when the latest poll was sent, or empty if a renewal has failed since then
 */
public record KnownInstances(Map<String, Sighting> sightings, Set<String> departed, Optional<Long> lastPollAt) {

    static final KnownInstances NONE = new KnownInstances(Map.of(), Set.of(), Optional.empty());

    /** The latest heartbeat of an instance, and when the instance counts as gone unless it sends another. */
    record Sighting(Member member, Deadline goneAt, boolean gone) {

        static Sighting of(Member member, long now) {
            return new Sighting(member, Deadline.after(member.silenceLimit(), now), member.stopped());
        }

        Sighting afterSilenceUntil(long time) {
            return new Sighting(member, goneAt, goneAt.hasPassed(time));
        }
    }

    public List<String> instances() {
        return sightings.values().stream()
                .filter(it -> !it.gone())
                .map(it -> it.member().instance())
                .filter(instance -> !departed.contains(instance))
                .toList();
    }

    /** Records a failed renewal, so that the next poll restarts the silence of every instance that is not gone. */
    KnownInstances interrupted() {
        return new KnownInstances(sightings, departed, Optional.empty());
    }

    KnownInstances withDepartures(List<ConsentReply> replies) {
        var nowDeparted = sightings.keySet().stream()
                .filter(instance ->
                        departed.contains(instance) || replies.contains(new ConsentReply.Departure(instance)))
                .collect(Collectors.toUnmodifiableSet());
        return new KnownInstances(sightings, nowDeparted, lastPollAt);
    }

    /** Applies a poll. An instance whose row is missing is merely silent, because a failover may have lost the row. */
    KnownInstances afterPoll(List<Member> members, long sentAt, Duration pollInterval, long now) {
        var longestGap = pollInterval.plus(pollInterval.dividedBy(2));
        boolean uninterrupted = lastPollAt.isPresent()
                && !Deadline.after(longestGap, lastPollAt.get()).hasPassed(sentAt);
        var next = new TreeMap<String, Sighting>();
        // First treat every instance that is not gone as silent. After an interruption, its silence counts from now.
        sightings.forEach((instance, seen) -> {
            if (!seen.gone()) {
                next.put(instance, uninterrupted ? seen.afterSilenceUntil(sentAt) : Sighting.of(seen.member(), now));
            }
        });
        // A new or changed row is a new heartbeat or a stop, so it replaces the sighting.
        for (var member : members) {
            var seen = sightings.get(member.instance());
            if (seen != null && seen.member().equals(member)) {
                next.putIfAbsent(member.instance(), seen); // Absent only if the instance is gone, which it remains.
            } else {
                next.put(member.instance(), Sighting.of(member, now));
            }
        }
        return new KnownInstances(Collections.unmodifiableMap(next), departed, Optional.of(sentAt));
    }
}
