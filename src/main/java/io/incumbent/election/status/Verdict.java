package io.incumbent.election.status;

import static java.util.stream.Collectors.joining;

import io.incumbent.election.status.GroupStatus.Problem;
import io.incumbent.election.status.GroupStatus.State;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Derives the state, the headline, the advice and the problems of a group from its findings.
 *
 * @param subject the start of the headline
 * @param findings the most urgent one first
 */
record Verdict(String subject, List<Finding> findings) {

    State state() {
        return all(Finding::state).findFirst().orElse(State.HEALTHY);
    }

    String title() {
        return subject + all(Finding::label).map(" (%s)"::formatted).collect(joining());
    }

    String reason() {
        return findings.stream()
                .map(Finding::reason)
                .filter(text -> !text.isEmpty())
                .collect(joining(" "));
    }

    Optional<String> action() {
        return all(Finding::action).findFirst();
    }

    /** Returns the first runbook. The search ends at the finding that determines the state, even if it has none. */
    Optional<String> runbook() {
        return findings.stream()
                .filter(finding ->
                        finding.runbook().isPresent() || finding.state().isPresent())
                .findFirst()
                .flatMap(Finding::runbook);
    }

    /** Returns the location of the runbook relative to the repository, as in the alerting rules. */
    Optional<String> runbookUrl() {
        return runbook().map(alert -> "docs/runbooks.md#" + alert.toLowerCase(Locale.ROOT));
    }

    List<Problem> problems() {
        var problems = all(Finding::problem).distinct().toList();
        boolean explained = problems.stream().anyMatch(Problem::replacesDegraded);
        return problems.stream()
                .filter(problem -> problem != Problem.DEGRADED || !explained)
                .toList();
    }

    private <T> Stream<T> all(Function<Finding, Optional<T>> part) {
        return findings.stream().map(part).flatMap(Optional::stream);
    }
}
