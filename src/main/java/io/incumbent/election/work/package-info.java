/**
 * The state of this instance's work as a pure state machine. Start with {@link io.incumbent.election.work.WorkMachine}.
 * The work is a long-running program, an application session, or an application that only has a health check.
 * {@link io.incumbent.election.work.WorkTracker} runs the machine.
 */
package io.incumbent.election.work;
