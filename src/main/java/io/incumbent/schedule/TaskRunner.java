package io.incumbent.schedule;

import io.incumbent.election.Term;
import io.incumbent.platform.time.Deadline;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;

/** Provides the tasks of a {@link Scheduler}, and carries out their runs. Only the scheduler's thread calls it. */
public interface TaskRunner {

    TaskKind kind();

    /** Returns the current tasks. The other methods refer to the latest result, which is cheap to get again. */
    TaskList tasks();

    /**
     * Announces upcoming runs, so that they can be prepared.
     *
     * @param count how many runs are due within {@link Scheduler#LEAD_TIME}
     * @param next when the next run is due, or empty if this instance is not the leader or has no tasks
     */
    default void expect(int count, Optional<Deadline> next) {}

    /** Returns whether runs can start now. If so, one transaction follows, and then {@link #end}. */
    default boolean begin(Term term) {
        return true;
    }

    /** Returns why a due run must be skipped, such as an unfinished predecessor. It is called in the transaction. */
    Optional<String> findObstacle(Connection connection, Task task) throws SQLException;

    /** Receives the runs at the end of the transaction that records them, which may still fail. */
    void onRecorded(Connection connection, Term term, List<StartedRun> runs) throws SQLException;

    /** Receives the same runs once the commit is confirmed, and the tasks of the skipped runs, one for each run. */
    void onCommitted(Term term, List<StartedRun> runs, List<String> skipped);

    /** Without a preceding call of {@link #onCommitted}, the transaction may or may not have committed. */
    default void end() {}
}
