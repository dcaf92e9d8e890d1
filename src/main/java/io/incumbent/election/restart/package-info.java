/**
 * Speeds up failover when a crashed process is restarted with the same runtime directory. Start with
 * {@code RuntimeDirectory}.
 *
 * <p>Before its first bid, an instance locks a file in the directory ({@code LockedFile}), writes its ID there, and
 * holds the lock until the process exits. A process that obtains the lock therefore knows that every process listed in
 * the file is dead. It releases their lease, term and claimed signals ({@code CrashRelease}), so that a new leader is
 * elected moments later. The history records the reason {@code crashed}.
 *
 * <p>A client may still rely on a validity period that the dead process reported through {@code /leader},
 * {@code /leadership} or the event stream. The file records the end of the latest such period ({@code RestartRecord}),
 * and the release waits for it. If a client polls the leader every second or subscribes to its events, failover can
 * therefore still take up to one TTL. Responses to health probes on port 9000 do not delay it. If there is any doubt,
 * nothing is released, and the lease and the term expire as they do after any other crash.
 */
package io.incumbent.election.restart;
