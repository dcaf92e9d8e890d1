package io.incumbent.election.protocol;

/** The state of a leader's latest renewal in each store. */
public record Renewals(RenewalState lease, RenewalState term) {

    public static final Renewals GRANTED = new Renewals(new RenewalState.Granted(), new RenewalState.Granted());

    Renewals withLease(RenewalState next) {
        return new Renewals(next, term);
    }

    Renewals withTerm(RenewalState next) {
        return new Renewals(lease, next);
    }

    /** Returns whether both stores respond and neither has granted, so that neither may wait for the other. */
    boolean bothPending() {
        return lease.isPending() && term.isPending();
    }
}
