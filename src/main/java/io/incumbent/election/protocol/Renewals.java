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

    /** A pending renewal normally waits for the other store's grant. If both are pending, that would be a deadlock. */
    boolean bothPending() {
        return lease.isPending() && term.isPending();
    }
}
