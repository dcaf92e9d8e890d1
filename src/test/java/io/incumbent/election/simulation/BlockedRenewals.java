package io.incumbent.election.simulation;

import io.incumbent.election.store.StoreCalls.CallKind;
import java.util.random.RandomGenerator;

/** Keeps one instance from renewing its lease or its term, while its reads and all other instances are unaffected. */
record BlockedRenewals(CallKind kind, Symptom symptom) {
    enum Symptom {
        /** The call fails immediately, as on a read-only server or after a privilege was revoked. */
        ERROR,
        /** The call hangs, as on a former primary that waits for its synchronous replica. */
        TIMEOUT,
        /** The call takes effect, but too slowly for its response to arrive in time. */
        UNCONFIRMED
    }

    static BlockedRenewals draw(RandomGenerator random, CallKind kind) {
        return new BlockedRenewals(kind, Symptom.values()[random.nextInt(Symptom.values().length)]);
    }
}
