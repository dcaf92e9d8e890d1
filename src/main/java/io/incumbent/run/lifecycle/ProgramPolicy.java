package io.incumbent.run.lifecycle;

import java.time.Duration;
import java.util.Optional;
import org.apache.commons.lang3.compare.ComparableUtils;

/**
 * The options and time limits that govern the program's lifecycle.
 *
 * @param trustPeriod the full length of the leadership validity period
 * @param worstCaseFailover the longest time without a leader after a crash
 * @param noticeTime how long a leader may take to notice a store outage or an operator command
 */
public record ProgramPolicy(
        RestartMode restartMode,
        ExitZero exitZero,
        Duration stopTimeout,
        Duration trustPeriod,
        Duration worstCaseFailover,
        Duration noticeTime) {

    static final Duration HISTORY_TIMEOUT = Duration.ofSeconds(30);
    static final Duration KILL_RETRY_INTERVAL = Duration.ofMillis(300);

    /** Together with the retry interval, this gives SIGKILL about 10 seconds to take effect. */
    static final int MAX_KILL_ATTEMPTS = 33;

    /** The supervisor enforces the stop timeout. If the program runs this much longer, Incumbent kills it. */
    static final Duration SUPERVISOR_ALLOWANCE = Duration.ofSeconds(1);

    private static final Duration MIN_START_DEADLINE = Duration.ofSeconds(30);

    /** The time allowed for connecting to the stores and joining the election. */
    private static final Duration JOIN_ALLOWANCE = Duration.ofSeconds(10);

    boolean mayRestart() {
        return restartMode != RestartMode.NEVER;
    }

    boolean exitsOnFailure() {
        return restartMode == RestartMode.EXIT_ON_FAILURE;
    }

    /** Returns the longest time from a request to stop until the program is gone or has been abandoned. */
    public Duration maxStopTime() {
        return killDelay().plus(KILL_RETRY_INTERVAL.multipliedBy(MAX_KILL_ATTEMPTS));
    }

    /** Returns the time from SIGTERM until Incumbent kills the program itself. */
    public Duration killDelay() {
        return stopTimeout.plus(SUPERVISOR_ALLOWANCE);
    }

    /** Returns how long {@code --once} waits by default for its job to start. This covers a failover after a crash. */
    Duration defaultStartDeadline() {
        return ComparableUtils.max(worstCaseFailover.plus(JOIN_ALLOWANCE), MIN_START_DEADLINE);
    }

    /** Unless leadership is renewed, the program receives SIGTERM when a quarter of the validity period remains. */
    public Duration timeUntilSigterm(ProgramEvent.Trust trust) {
        return trust.remaining().minus(trustPeriod.dividedBy(4));
    }

    /** Returns the current validity period if the goal is to run and SIGTERM is not already due. Otherwise empty. */
    Optional<ProgramEvent.Trust> startable(ProgramEvent.Observed observed, ProgramState.Goal goal) {
        return observed.trust()
                .filter(trust ->
                        goal == ProgramState.Goal.RUN && timeUntilSigterm(trust).isPositive());
    }

    /** What it means when a long-running program exits with code 0 without having been told to stop. */
    public enum ExitZero {
        /** The exit counts like any other failure, because code 0 can hide an error, as in a pipeline. */
        FAILURE,
        /** The exit is normal: the program has finished, or exits on purpose in order to be restarted. */
        EXPECTED
    }

    /** Who starts the program again after it has exited on its own, or has become unhealthy. */
    public enum RestartMode {
        /** Incumbent steps down and exits when the program exits. */
        NEVER,
        /** Incumbent restarts the program, and hands over only if it keeps failing. */
        IN_PLACE,
        /**
         * After a failure, Incumbent hands over and exits, so that the container is replaced. It restarts the program
         * in place after any other exit, and whenever an exit would leave the group unable to elect a leader.
         */
        EXIT_ON_FAILURE
    }
}
