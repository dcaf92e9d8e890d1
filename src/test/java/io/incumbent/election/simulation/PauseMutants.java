package io.incumbent.election.simulation;

import io.incumbent.election.simulation.InvariantViolation.Invariant;
import java.util.List;

/** The bugs that leave a group in maintenance mode without a leader. */
final class PauseMutants {

    static final List<CoreMutant> ALL = List.of(
            mutant(
                    "keeps the lease although maintenance mode rejects the claim",
                    "protocol/CandidateTransitions",
                    "case TermResponse.Paused() -> stepDownTransitions.abandonCandidacy(role, now);",
                    "case TermResponse.Paused() ->"
                            + " Step.to(waitForPredecessor(claiming, Duration.ofSeconds(1), false, now));"),
            mutant("lets the standbys pass the lease to each other", "eligibility/Candidacy", "&& !refusedByPause", ""),
            mutant(
                    "bids only at the regular time after a resume",
                    "eligibility/Eligibility",
                    "if (ended)",
                    "if (false)"),
            mutant(
                    "does not announce the release of a term that has outlasted its lease",
                    "loop/Releases",
                    "if (!held &&",
                    "if (false &&"),
            mutant(
                    "does not announce a release that succeeds late",
                    "loop/Releases",
                    "stores.publish(new Notification.TermReleased(release.bid()));",
                    ""),
            mutant(
                    "gives up a release during an outage",
                    "loop/Releases",
                    "true), Optional.empty());",
                    "true), Optional.of(nominationEnd));"));

    private PauseMutants() {}

    private static CoreMutant mutant(String name, String file, String original, String mutated) {
        return new CoreMutant(name, file, original, mutated, Invariant.PAUSE_KEEPS_NO_LEADER_OUT);
    }
}
