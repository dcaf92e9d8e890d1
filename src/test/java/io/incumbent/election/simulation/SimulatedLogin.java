package io.incumbent.election.simulation;

/** Models the new connections that one instance opens to PostgreSQL in order to verify a term. */
final class SimulatedLogin {

    private final VirtualTimeScheduler scheduler;
    private boolean rejected;
    private boolean openInAdvance;
    private long preparedAt = -1;

    SimulatedLogin(VirtualTimeScheduler scheduler) {
        this.scheduler = scheduler;
    }

    /** Makes new logins fail, as after a password rotation. Open connections keep working. */
    void setRejected(boolean isRejected) {
        rejected = isRejected;
    }

    boolean isRejected() {
        return rejected;
    }

    void openInAdvance() {
        requireConnection();
        openInAdvance = true;
        preparedAt = scheduler.now();
    }

    void openForBid() {
        requireConnection();
        openInAdvance = false;
    }

    void discard() {
        openInAdvance = false;
    }

    boolean hasUnusedConnection() {
        return openInAdvance;
    }

    /** Returns the real time at which the instance last proved that it can verify a term, or -1 if it never has. */
    long preparedAt() {
        return preparedAt;
    }

    private void requireConnection() {
        if (rejected && !openInAdvance) {
            throw new SimulatedStoreCalls.CallFailed();
        }
    }
}
