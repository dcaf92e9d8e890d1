package io.incumbent.webhook.retention;

import io.incumbent.election.FencedTestLeadership;
import io.incumbent.webhook.intake.SignalsConfig;

/** Runs {@link Retention} for the tests of other packages. */
public final class TestRetention {

    private TestRetention() {}

    /** Deletes all expired signals and returns their number. */
    public static int sweep(FencedTestLeadership leader, SignalsConfig config) throws InterruptedException {
        return new Retention(leader, leader.identity(), config).sweep(_ -> false);
    }
}
