/**
 * Speeds up failover when a crashed process is restarted with the same runtime directory. Start with {@link
 * io.incumbent.election.restart.RuntimeDirectory}.
 *
 * <p>Before its first bid, an instance locks a file in the directory and holds the lock until the process exits
 * ({@link io.incumbent.election.restart.LockedFile}). A process that obtains the lock therefore knows that every
 * process listed in the file is dead, and releases their records in both stores
 * ({@code CrashRelease}).
 *
 * <p>A dead process no longer acts as the leader, but an application may still rely on the validity period that the
 * process reported. The file records the end of that period ({@link io.incumbent.election.restart.RestartRecord}), and
 * the release waits for it. If there is any doubt, nothing is released, and the lease and the term expire as they do
 * after any other crash.
 */
package io.incumbent.election.restart;
