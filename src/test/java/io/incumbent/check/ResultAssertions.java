package io.incumbent.check;

import static org.assertj.core.api.Assertions.assertThat;

import io.incumbent.check.Result.Status;
import java.util.List;

/** Assertions on the results of checks. */
public final class ResultAssertions {

    private ResultAssertions() {}

    /** Runs checks as {@code incumbent check} does, so that an exception or a timeout becomes a result. */
    public static List<Result> runChecks(List<? extends Check> checks) {
        return CheckRunner.run(checks);
    }

    public static void assertResult(List<Result> results, String name, Status status, String message) {
        assertResult(results, name, status, message, "");
    }

    /** Asserts that there is a result whose message and fix contain the given texts. */
    public static void assertResult(List<Result> results, String name, Status status, String message, String fix) {
        assertThat(results)
                .anyMatch(
                        result -> result.name().equals(name)
                                && result.status() == status
                                && result.message().contains(message)
                                && result.fix().orElse("").contains(fix),
                        String.join(" / ", name, status.code(), message, fix));
    }

    public static void assertNoFailure(List<Result> results) {
        assertThat(results).isNotEmpty().noneMatch(result -> result.status() == Status.FAILED);
    }
}
