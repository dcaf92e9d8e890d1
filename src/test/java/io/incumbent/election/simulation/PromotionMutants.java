package io.incumbent.election.simulation;

import io.incumbent.election.simulation.InvariantViolation.Invariant;
import java.util.List;

/** The wrong ways to continue after a promotion of PostgreSQL, each of which {@link CoreMutantTest} must detect. */
final class PromotionMutants {

    static final List<CoreMutant> ALL = List.of(
            new CoreMutant(
                    "resumes an expired term after any promotion",
                    "protocol/PromotionTransitions",
                    "return role.verifiedRecord(now).isPresent()",
                    "return true",
                    Invariant.P1_AT_MOST_ONE_LEADER),
            new CoreMutant(
                    "gives up its term after a promotion although its trust is unbroken",
                    "protocol/PromotionTransitions",
                    "return role.verifiedRecord(now).isPresent()",
                    "return false",
                    Invariant.P11_WORK_CONTINUES),
            new CoreMutant(
                    "accepts a witness from before the promotion",
                    "protocol/PromotionTransitions",
                    "if (isTrusted(role, now))",
                    "if (isTrusted(role, now) || next.continuity().witnessMatches())",
                    Invariant.P1_AT_MOST_ONE_LEADER),
            new CoreMutant(
                    "accepts any witness",
                    "protocol/Continuity",
                    "followsPromotion(sentAt) && witnessMatches()",
                    "followsPromotion(sentAt) && witness.isPresent()",
                    Invariant.P1_AT_MOST_ONE_LEADER),
            new CoreMutant(
                    "never lets Redis vouch for a promotion",
                    "protocol/Continuity",
                    "followsPromotion(sentAt) && witnessMatches()",
                    "false",
                    Invariant.PREVIOUS_LEADER_RESUMES),
            new CoreMutant(
                    "lets a Redis primary vouch without its replicas",
                    "store/RedisReplicas",
                    "responding >= expected().orElse(0) ? Optional.of(String.join(\" \", serverId, epoch,"
                            + " synchronizations, Integer.toString(responding)))",
                    "true ? Optional.of(serverId + epoch + synchronizations)",
                    Invariant.P1_AT_MOST_ONE_LEADER),
            new CoreMutant(
                    "lets a Redis primary vouch after its replicas have returned",
                    "store/RedisReplicas",
                    "serverId, epoch, synchronizations,",
                    "serverId, epoch,",
                    Invariant.P1_AT_MOST_ONE_LEADER),
            new CoreMutant(
                    "lets Redis vouch after it has lost its copy of the term",
                    "store/RedisReplicas",
                    "serverId, epoch, synchronizations,",
                    "serverId, synchronizations,",
                    Invariant.P1_AT_MOST_ONE_LEADER),
            new CoreMutant(
                    "lets Redis vouch after a failover",
                    "store/RedisReplicas",
                    "serverId, epoch, synchronizations,",
                    "epoch, synchronizations,",
                    Invariant.P1_AT_MOST_ONE_LEADER),
            new CoreMutant(
                    "releases a term that cannot resume, even in maintenance mode",
                    "protocol/StepDownTransitions",
                    "role.reason() == EndReason.EXPIRED",
                    "false",
                    Invariant.NO_FAILOVER_WHILE_PAUSED));

    private PromotionMutants() {}
}
