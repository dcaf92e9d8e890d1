package io.incumbent.api.http;

import io.incumbent.election.loop.LoopHealth;
import io.incumbent.platform.database.connection.PoolState;
import io.incumbent.platform.database.connection.PoolStates;
import io.incumbent.platform.database.schema.DatabaseReadiness;
import io.incumbent.platform.database.schema.DatabaseStatus;
import io.incumbent.platform.database.schema.DatabaseStatus.DatabaseState;
import jakarta.enterprise.inject.Alternative;
import jakarta.inject.Singleton;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** A stub for the health of the election loop, the database and the connection pools. */
@Alternative
@Singleton
public class TestHealth implements LoopHealth, DatabaseReadiness, PoolStates {

    private volatile Duration loopStallDuration = Duration.ZERO;
    private volatile boolean registered = true;
    private volatile Optional<Duration> databaseOutageDuration = Optional.empty();
    private volatile List<PoolState> pools = List.of(new PoolState("traffic", 20, 0, 0, Optional.empty()));
    private volatile DatabaseStatus database = status(DatabaseState.READY);

    public void setLoopStalledFor(Duration duration) {
        loopStallDuration = duration;
    }

    public void setDatabaseUnresponsiveFor(Optional<Duration> duration) {
        databaseOutageDuration = duration;
    }

    public void setPools(List<PoolState> states) {
        pools = states;
    }

    @Override
    public Optional<Duration> databaseUnresponsiveFor() {
        return databaseOutageDuration;
    }

    @Override
    public List<PoolState> pools() {
        return pools;
    }

    public void setRegistered(boolean value) {
        registered = value;
    }

    public void setDatabaseReady(boolean value) {
        setDatabaseStatus(status(value ? DatabaseState.READY : DatabaseState.CONNECTING));
    }

    public void setDatabaseStatus(DatabaseStatus status) {
        database = status;
    }

    @Override
    public Duration sinceLastIteration() {
        return loopStallDuration;
    }

    @Override
    public boolean isRegistered() {
        return registered;
    }

    @Override
    public DatabaseStatus status() {
        return database;
    }

    private static DatabaseStatus status(DatabaseState state) {
        return new DatabaseStatus(state, Optional.empty(), "as a test says", Instant.EPOCH, 1, Optional.empty());
    }
}
