/**
 * Decides when the program starts and stops. This package is a pure state machine without I/O, threads or logging, so
 * its tests run in virtual time. Start with {@link io.incumbent.run.lifecycle.ProgramLifecycle} for a daemon, and
 * {@link io.incumbent.run.lifecycle.JobLifecycle} for a job.
 *
 * <p>The state machine guarantees the following:
 *
 * <ul>
 *   <li>The program starts only in response to a leadership snapshot that was taken after the release of the term was
 *       blocked. The election therefore either waits for the run, or the snapshot shows that the term has ended.
 *   <li>The program never starts while a drain or a stop is in effect.
 *   <li>The release is unblocked only when all of the program's processes are gone. If they cannot be killed, the
 *       release stays blocked and Incumbent exits.
 *   <li>A job starts only under the term that recorded its run, and only once.
 *   <li>A pod that did not start its run reports success only after it has read that the run succeeded.
 * </ul>
 */
package io.incumbent.run.lifecycle;
