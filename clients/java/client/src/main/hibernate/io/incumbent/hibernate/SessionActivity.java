package io.incumbent.hibernate;

import org.hibernate.SessionEventListener;

/** Counts the operations of a session that its entities may not reveal, for example after it has been cleared. */
final class SessionActivity implements SessionEventListener {

    record Counts(long statements, long flushedStatements, long cacheGets, long cachePuts) {}

    private boolean flushing;
    private long statements;
    private long flushedStatements;
    private long cacheGets;
    private long cachePuts;

    Counts counts() {
        return new Counts(statements, flushedStatements, cacheGets, cachePuts);
    }

    @Override
    public void jdbcExecuteStatementStart() {
        statements++;
        if (flushing) {
            flushedStatements++;
        }
    }

    @Override
    public void jdbcExecuteBatchStart() {
        statements++;
        flushedStatements++;
    }

    @Override
    public void cacheGetStart() {
        cacheGets++;
    }

    @Override
    public void cachePutStart() {
        cachePuts++;
    }

    @Override
    public void flushStart() {
        flushing = true;
    }

    @Override
    public void flushEnd(int entities, int collections) {
        flushing = false;
    }

    @Override
    public void partialFlushStart() {
        flushing = true;
    }

    @Override
    public void partialFlushEnd(int entities, int collections) {
        flushing = false;
    }
}
