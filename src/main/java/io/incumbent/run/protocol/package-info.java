/**
 * The decisions of the supervisor process as a pure state machine. Start with
 * {@link io.incumbent.run.protocol.Supervision}.
 *
 * <p>The state machine guarantees the following, and {@code SupervisorSimulation} checks each guarantee:
 *
 * <ul>
 *   <li>The program is started at most once, and only before the deadline.
 *   <li>After the deadline, the stop timeout or a kill request, all processes are killed repeatedly until none is left.
 *   <li>In mixed mode, no other process receives SIGTERM while the main process is running.
 *   <li>Processes that outlive a job's first process get a grace period, and are reported if they are stopped.
 *   <li>The supervisor exits only when all processes are gone, or after it has reported those that it cannot kill.
 *   <li>The exit code is that of the program, unless the program was killed at the deadline or could not be killed.
 * </ul>
 *
 * <p>All times are nanoseconds on the boot-time clock, which Incumbent and the supervisor share.
 */
package io.incumbent.run.protocol;
