package io.incumbent.run.lifecycle;

import io.incumbent.election.RecentFailures;
import io.incumbent.election.Term;
import io.incumbent.election.WorkState;
import io.incumbent.platform.time.Deadline;

/** The state of the lifecycle: what the program is doing, and what the rest of Incumbent has requested. */
public record ProgramState(Phase phase, Goal goal) {

    /** The requested behavior. {@link #STOP} and {@link #KILL} cannot be revoked. */
    public enum Goal {
        /** Run the program while this instance is the leader. */
        RUN,
        /** Stop the program gracefully, and do not start it until it is resumed. */
        DRAIN,
        /** Stop the program gracefully and permanently. */
        STOP,
        /** Kill the program, and never start it again. */
        KILL;

        boolean isPermanent() {
            return this == STOP || this == KILL;
        }

        /** Returns the goal after an event, which may request a new one. Only KILL replaces a permanent goal. */
        Goal after(ProgramEvent event) {
            return event instanceof ProgramEvent.Requested(var requested) && (!isPermanent() || requested == KILL)
                    ? requested
                    : this;
        }
    }

    public sealed interface Phase
            permits Idle,
                    ReadingHistory,
                    Offering,
                    BackingOff,
                    Starting,
                    Active,
                    Failed,
                    Finished,
                    Abandoned,
                    JobPhase {}

    /** A phase in which processes of the program may exist. */
    public sealed interface Active extends Phase {}

    /** Waiting to become the leader, or to be resumed. */
    public record Idle() implements Phase {}

    /** Waiting to learn how the program exited in earlier terms. */
    public record ReadingHistory(Term term, Deadline timeoutAt) implements Phase {}

    /**
     * Waiting to learn whether a standby takes over during the restart backoff. The program does not start meanwhile,
     * because another failure could end this process before a standby that gets no notifications has responded.
     */
    public record Offering(BackingOff otherwise) implements Phase {}

    /** Waiting for the restart backoff to end. */
    public record BackingOff(Term term, RecentFailures failures, Deadline startAt) implements Phase {}

    /** About to start. The term cannot be released until the program is gone. Leadership is checked once more first. */
    public record Starting(Term term, RecentFailures failures) implements Phase {}

    /**
     * The program is running.
     *
     * @param failures the failures in a row before this run
     * @param stableAt when this run has lasted long enough to reset the restart backoff
     * @param terminateAt when the program receives SIGTERM unless the lease is renewed
     */
    public record Running(Term term, RecentFailures failures, Deadline stableAt, Deadline terminateAt)
            implements Active {}

    /** The program has received SIGTERM. */
    public record Terminating(Term term, Deadline killAt) implements Active {}

    /**
     * The program has received SIGKILL.
     *
     * @param attempts how many times it was sent. Counting attempts instead of elapsed time ensures that a pause of
     *     this process is not mistaken for a program that cannot be killed.
     */
    public record Killing(int attempts, Deadline retryAt) implements Active {}

    /**
     * The program has failed, and Incumbent exits once the leader has handed over or has found no standby.
     *
     * @param exitAt the earliest time to exit if there is no successor. A store outage may have caused the failure, so
     *     the election has until then to notice an outage. If it does, the program is restarted in place instead.
     * @param restart the phase to continue with if the program has to be restarted in place after all
     * @param testsLogin whether the exit only waits for {@link ProgramEvent.LoginTested}
     */
    public record Failed(Term term, int exitCode, Deadline exitAt, Phase restart, boolean testsLogin) implements Phase {

        Failed testingLogin(boolean testing) {
            return new Failed(term, exitCode, exitAt, restart, testing);
        }
    }

    /** The program is gone and will not start again. */
    public record Finished() implements Phase {}

    /** The program could not be killed, and Incumbent is exiting without releasing the term. */
    public record Abandoned() implements Phase {}

    /** Returns whether processes of the program may exist. */
    public boolean isActive() {
        return (phase instanceof JobPhase.InRun run ? run.program() : phase) instanceof Active;
    }

    /** Returns the state of a long-running program as the status shows it. */
    public WorkState work() {
        if (phase instanceof Running) {
            return WorkState.RUNNING;
        }
        return phase instanceof Active ? WorkState.STOPPING : WorkState.STOPPED;
    }

    /** Returns the term of the running program, or {@link Term#NONE} if it is not running. */
    public Term term() {
        return phase instanceof Running running ? running.term() : Term.NONE;
    }

    /** Returns whether the program is waiting for leadership, which is the time to prepare its supervisor. */
    public boolean isWaiting() {
        return phase instanceof Idle || phase instanceof JobPhase.Waiting;
    }

    /** Returns whether no event can change the phase anymore. */
    public boolean isFinal() {
        return phase instanceof Finished || phase instanceof Abandoned;
    }
}
