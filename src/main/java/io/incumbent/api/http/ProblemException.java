package io.incumbent.api.http;

/** Aborts a REST request with a {@link Problem}. It has no stack trace, because any client can trigger it. */
public final class ProblemException extends RuntimeException {

    private final transient Problem problem;

    public ProblemException(Problem problem) {
        super(problem.detail(), /* cause= */ null, /* enableSuppression= */ false, /* writableStackTrace= */ false);
        this.problem = problem;
    }

    Problem problem() {
        return problem;
    }
}
