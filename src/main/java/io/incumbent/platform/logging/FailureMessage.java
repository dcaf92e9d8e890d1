package io.incumbent.platform.logging;

/** Classifies the errors of an external service and explains them to operators. */
public interface FailureMessage {

    FailureKind kind(Throwable error);

    /** Returns a message that says what failed and how to fix it. The message never contains a secret. */
    Diagnosis explain(Throwable error);
}
