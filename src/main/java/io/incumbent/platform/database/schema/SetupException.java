package io.incumbent.platform.database.schema;

import io.incumbent.platform.logging.Diagnosis;

/** Ends a setup attempt because of a problem that an operator must fix. */
final class SetupException extends Exception {
    private final transient Diagnosis problem;

    SetupException(Diagnosis problem) {
        super(problem.text());
        this.problem = problem;
    }

    Diagnosis problem() {
        return problem;
    }
}
