/**
 * The state of this instance's work as a pure state machine. The work is a long-running program, an application
 * session, or an application that only has a health check. Start with {@code WorkMachine}. {@code WorkTracker} runs the
 * machine: programs, sessions and health checks report to it, and the proxy and deliveries read it through
 * {@code WorkMonitor}.
 *
 * <p>The instance heartbeat saves the state of the work and each failure, and the poll returns the failures of every
 * standby. {@code FailureBackoff} combines this instance's saved and unsaved failures into {@code RecentFailures},
 * which computes its backoff and the program's restart delay.
 */
package io.incumbent.election.work;
