package io.incumbent.api.operator;

import io.incumbent.election.OperatorAction;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Optional;

/**
 * Executes operator commands on any instance. Each method blocks for up to about 30 seconds, until the command
 * completes or is rejected.
 */
public interface OperatorService {

    /** An operator command, with the reason for it and the caller who issued it. */
    record Command(OperatorAction action, Optional<String> instance, Optional<String> reason, String issuedBy) {}

    /**
     * The holder of the latest term.
     *
     * @param held whether the term is still active, meaning neither released nor expired
     */
    record Leader(String instance, long term, boolean held) {}

    sealed interface Outcome {

        /**
         * The command has completed, possibly through an earlier request.
         *
         * @param notice explains an effect that the operator might expect, but that the command does not have
         */
        record Done(Optional<Leader> leader, Optional<SlowStop> slowStop, Optional<String> notice) implements Outcome {

            Done(Optional<Leader> leader, Optional<SlowStop> slowStop) {
                this(leader, slowStop, Optional.empty());
            }
        }

        /** The command is stored, but no successor has been seen yet. */
        record InProgress(Optional<Leader> leader, Optional<SlowStop> slowStop) implements Outcome {}

        /**
         * The command was rejected or did not have the requested effect.
         *
         * @param kind the last segment of the problem type URI
         */
        record Rejected(String kind, String detail) implements Outcome {}
    }

    /**
     * Makes the leader hand over leadership, to a specific instance if the command names one.
     *
     * @param term the term to end, or empty for the current term
     * @param cooldown how long the former leader remains ineligible for election
     * @param forced whether to enforce the stop timeout, even if an application session is still working
     */
    Outcome handOver(Command command, Optional<Long> term, Duration cooldown, boolean forced)
            throws SQLException, InterruptedException;

    Outcome pauseOrResume(Command command) throws SQLException, InterruptedException;

    Outcome cordonOrUncordon(Command command) throws SQLException;
}
