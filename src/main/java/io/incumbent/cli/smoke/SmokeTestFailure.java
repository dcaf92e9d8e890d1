package io.incumbent.cli.smoke;

/** Thrown when a test has failed and retrying would not help. */
final class SmokeTestFailure extends Exception {

    SmokeTestFailure(String message) {
        super(message);
    }
}
