package io.incumbent.election.simulation;

import io.incumbent.election.simulation.InvariantViolation.Invariant;
import java.util.List;

/** The wrong ways to ride through a PostgreSQL outage, each of which {@link CoreMutantTest} must detect. */
final class RideThroughMutants {

    static final List<CoreMutant> ALL = List.of(
            new CoreMutant(
                    "rides through on the lease alone",
                    "protocol/RideThroughTransitions",
                    "!missing.isEmpty() ||",
                    "",
                    Invariant.P1_AT_MOST_ONE_LEADER),
            new CoreMutant(
                    "rides through with the consent of a majority",
                    "protocol/RideThroughTransitions",
                    "!missing.isEmpty() ||",
                    "2 * missing.size() >= known.size() ||",
                    Invariant.P1_AT_MOST_ONE_LEADER),
            new CoreMutant(
                    "forgets the instances that were silent during an outage",
                    "protocol/KnownInstances",
                    "boolean uninterrupted =",
                    "boolean uninterrupted = true ||",
                    Invariant.P1_AT_MOST_ONE_LEADER),
            new CoreMutant(
                    "does not wait for the replicas of Redis",
                    "protocol/RideThroughTransitions",
                    "|| !read.acknowledgment().isComplete()",
                    "",
                    Invariant.P1_AT_MOST_ONE_LEADER),
            new CoreMutant(
                    "expects the replicas that are connected now",
                    "store/RedisReplicas",
                    "OptionalInt.of(mostSeen)",
                    "online",
                    Invariant.P1_AT_MOST_ONE_LEADER),
            new CoreMutant(
                    "lets the number of replicas decay",
                    "store/RedisReplicas",
                    "mostSeen = Math.max(mostSeen, stored)",
                    "mostSeen = Math.max(mostSeen - 1, online.orElse(stored))",
                    Invariant.P1_AT_MOST_ONE_LEADER),
            new CoreMutant(
                    "keeps the number of replicas only in memory",
                    "consent/RideThroughOutlook",
                    "replicas.onStored(membership.redisReplicas());",
                    "",
                    Invariant.P1_AT_MOST_ONE_LEADER),
            new CoreMutant(
                    "accepts one of two replicas",
                    "protocol/Acknowledgment",
                    "received >= expected.getAsInt()",
                    "received >= Math.min(1, expected.getAsInt())",
                    Invariant.P1_AT_MOST_ONE_LEADER),
            new CoreMutant(
                    "accepts the acknowledgment of an earlier grant after a reconnect",
                    "protocol/RideThroughTransitions",
                    "withinReplicatedLease.earlier(",
                    "offered.earlier(",
                    Invariant.P1_AT_MOST_ONE_LEADER),
            new CoreMutant(
                    "accepts consent to an older request",
                    "protocol/RideThroughTransitions",
                    "return replies.contains(",
                    "return replies.stream().anyMatch(it -> it.instance().equals(instance)) || replies.contains(",
                    Invariant.P1_AT_MOST_ONE_LEADER),
            new CoreMutant(
                    "counts the validity period from the consent",
                    "protocol/RideThroughTransitions",
                    "role.withTrust(role.leaseTrust(), termTrust, deadlines)",
                    "role.withTrust(deadlines.trust(now), deadlines.trust(now), deadlines)",
                    Invariant.P1_AT_MOST_ONE_LEADER),
            new CoreMutant(
                    "promises for the standby's own TTL",
                    "consent/ConsentMachine",
                    "received.get().expiresAt()",
                    "Deadline.after(timing.ttl(), received.get().firstReadAt())",
                    Invariant.P1_AT_MOST_ONE_LEADER),
            new CoreMutant(
                    "ends a promise after a notification",
                    "consent/ConsentMachine",
                    "case Event _ -> state;",
                    "case Event.ReleaseNotified _ -> state.withPromise(Optional.empty())"
                            + ".withReceived(Optional.empty()); case Event _ -> state;",
                    Invariant.P1_AT_MOST_ONE_LEADER),
            new CoreMutant(
                    "ends a promise when the lease is missing",
                    "consent/ConsentMachine",
                    "mailbox.showsReleaseOf(it.bid())",
                    "mailbox.request().isEmpty()",
                    Invariant.P1_AT_MOST_ONE_LEADER),
            new CoreMutant(
                    "keeps a promise after the release",
                    "consent/ConsentMachine",
                    "mailbox.showsReleaseOf(it.bid())",
                    "false",
                    Invariant.P6_LEADER_AVAILABLE),
            new CoreMutant(
                    "vetoes after asynchronous commits",
                    "consent/ConsentCalls",
                    "testTakeover(result ->",
                    "testRow(result ->",
                    Invariant.P11_WORK_CONTINUES),
            new CoreMutant(
                    "vetoes although the group's row is locked",
                    "consent/ConsentCalls",
                    "stores.terms().isRowLocked()",
                    "false",
                    Invariant.P11_WORK_CONTINUES),
            new CoreMutant(
                    "vetoes after two renew intervals",
                    "protocol/Timing",
                    "request.ttl().multipliedBy(3)",
                    "Duration.ZERO",
                    Invariant.P11_WORK_CONTINUES),
            new CoreMutant(
                    "vetoes too late for a failover within three TTLs",
                    "protocol/Timing",
                    ".minus(untilFirstTest)",
                    "",
                    Invariant.P6_LEADER_AVAILABLE),
            new CoreMutant(
                    "never vetoes",
                    "consent/ConsentMachine",
                    "state.commits().justifiesVetoOf(request, timing)",
                    "false",
                    Invariant.P11_RIDE_THROUGH_ENDS),
            new CoreMutant(
                    "rides through without a limit",
                    "protocol/RideThroughTransitions",
                    "deadlines.timing().databaseOutageLimit().orElseThrow()",
                    "Deadline.MAX_DELAY",
                    Invariant.P11_RIDE_THROUGH_ENDS),
            new CoreMutant(
                    "needs the consent of an instance that has shut down",
                    "protocol/KnownInstances",
                    "|| replies.contains(new ConsentReply.Departure(instance))",
                    "",
                    Invariant.P11_WORK_CONTINUES),
            new CoreMutant(
                    "takes its own expired term for a contradiction",
                    "protocol/VerifyResponse",
                    "record.bid()::equals",
                    "_ -> false",
                    Invariant.P11_WORK_CONTINUES));

    private RideThroughMutants() {}
}
